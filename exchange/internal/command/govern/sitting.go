package govern

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/lang"
)

// A sitting is one run of `authority sign`, in which the signer accepts or skips each decision in turn.
type sitting struct {
	signer
	answers
	webCA  string
	voters []string

	inbox     admin.Inbox
	replies   []governance.RenewalReply // for the outbox
	files     []replyFile               // for requests that came as files
	renewed   map[exchange.Dept]bool
	decisions []*decision
}

// A decision is one thing that the authority can sign.
type decision struct {
	Kind       string        `json:"kind"`
	Department exchange.Dept `json:"department,omitempty"`
	State      string        `json:"state"`
	Reason     string        `json:"reason,omitempty"` // why it was refused
	Reply      string        `json:"reply,omitempty"`  // the file for the department

	title string
	hash  string // that the department must confirm by telephone, if any
	// inInbox and inFile say how a renewal request has come.
	inInbox, inFile bool
	// examine shows what would be signed, or says why it cannot be. It sees the decisions that were accepted before it.
	examine func() (proposal, error)
	sign    func() error // set once the signer has accepted
	refusal error
}

// A proposal is a decision that has been examined.
type proposal struct {
	newHosts []string // names for certificates that nobody has approved yet
	// reserve, if set, makes the decisions that follow take an accepted one into account.
	reserve func()
	sign    func() error
}

// The kinds of decisions.
const (
	kindReview         = "review"
	kindAdministrators = "administrators"
	kindFeatures       = "features"
	kindAdmission      = "admission"
	kindRenewal        = "renewal"
)

// The states of a decision.
const (
	stateSigned  = "signed"
	stateSkipped = "skipped"
	stateRefused = "refused"
)

func newAuthoritySign() *cobra.Command {
	s := &sitting{}
	cmd := cli.New(&cobra.Command{
		Use:   "sign INBOX [REQUEST…] --keyring FILE --out OUTBOX",
		Short: "Decide everything that waits, offline",
		Long: `Show each decision that waits, and sign or skip it: catalogue reviews, renewals of certificates, and
a release's feature. Each REQUEST is a file from a department: a join request (xinqiao init), a
change of administrators (xinqiao admin apply), or a renewal request whose node is out of reach.

An admission, a renewal or a change of administrators is signed only if you enter the request's
hash. Get it by telephone from a person whom you know at the department; the first 20 characters
are enough. That call is what keeps a thief with a stolen key from getting new certificates.

On a terminal, the command asks. In a script, give --request-sm3 and --accept; everything else is
skipped. It also lists the disputes, delays and emergencies that wait, each with its own command.`,
		Example: `  xinqiao authority sign inbox.json renshe.request weijian.request --ca ca --keyring authority/keys.xq --out outbox.json
  xinqiao authority sign inbox.json --accept review --accept features --keyring authority/keys.xq --out outbox.json`,
		Args: cli.MinArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s.cmd = cmd
			defer s.close()
			return pki.Advise(s.run(args[0], args[1:]))
		},
	}, s.issuer.add, snapshot.AuthorityKeyFlags, snapshot.OutFlags)
	flags := cmd.Flags()
	flags.StringVar(&s.dir, "dir", ".", "directory with genesis.json and trust.json; replies are written there")
	flags.StringVar(&s.webCA, "web-ca", "",
		"CA `directory` that issued the members' present HTTPS certificates, if it is not --ca")
	flags.StringArrayVar(&s.hashes, "request-sm3", nil,
		"sign the request with this hash, as its department has confirmed it; repeatable")
	flags.StringArrayVar(&s.accepted, "accept", nil,
		"sign review (all catalogues), review/DEPARTMENT or features; repeatable")
	flags.StringArrayVar(&s.voters, "vote", nil, "admit this `department` as a voter; repeatable")
	cli.Require(cmd, "keyring", "out")
	return cmd
}

func (s *sitting) run(inbox string, requests []string) (err error) {
	if s.inbox, err = snapshot.ReadInbox(s.cmd, inbox); err != nil {
		return err
	}
	s.snapshot = s.inbox.Snapshot
	if s.snapshot.Catalogue == nil || s.snapshot.Shares == nil {
		return cli.Hint(exchange.Errorf("%s is a snapshot of the members only", inbox),
			"create it with xinqiao authority fetch")
	}
	if err := s.gather(requests); err != nil {
		return err
	}
	if err := s.answers.prepare(s.cmd, s.decisions); err != nil {
		return err
	}
	if err := s.open(); err != nil {
		return err
	}
	noteSilent(s.cmd, s.inbox)
	if err := s.askAll(); err != nil {
		return err
	}
	refusals := s.signAccepted()
	if err := noteOtherDecisions(s.cmd, s.snapshot, inbox); err != nil {
		return err
	}
	return errors.Join(s.finish(), refusals)
}

// open opens the keyring and the CAs, so that a wrong passphrase shows before the first telephone call.
func (s *sitting) open() error {
	if err := s.openKeys(); err != nil {
		return err
	}
	for _, dir := range []string{s.ca, s.webCA} {
		if dir == "" {
			continue
		}
		if _, err := s.openCA(dir); err != nil {
			return err
		}
	}
	return nil
}

// askAll shows each decision, and notes the signer's answer. It signs and issues nothing, so the signer can still
// cancel.
func (s *sitting) askAll() error {
	unreserved := s.snapshot
	defer func() { s.snapshot = unreserved }()
	for i, d := range s.decisions {
		cli.Notef(s.cmd, "\n[%d/%d] %s\n", i+1, len(s.decisions), d.title)
		rival := func(o *decision) bool { return o != d && o.Kind == d.Kind && o.Department == d.Department }
		if slices.ContainsFunc(s.decisions, rival) {
			cli.Notef(s.cmd, "  WARNING: there are several such requests in this department's name. Ask it why.\n")
		}
		if err := s.ask(d); err != nil {
			return err
		}
	}
	return nil
}

// ask returns an error only if the sitting must end. A refusal concerns one decision alone.
func (s *sitting) ask(d *decision) error {
	d.State = stateSkipped
	p, refusal := d.examine()
	if refusal != nil {
		s.refuse(d, refusal)
		return nil
	}
	accepted, err := s.answers.accept(d)
	if err != nil || !accepted {
		return err
	}
	approved, err := s.answers.approveHosts(p.newHosts)
	if err != nil {
		return err
	}
	if !approved {
		s.refuse(d, unapprovedNames(p.newHosts))
		return nil
	}
	if p.reserve != nil {
		p.reserve()
	}
	d.sign = p.sign
	return nil
}

func (s *sitting) refuse(d *decision, why error) {
	d.State = stateRefused
	d.Reason = cli.OneLine(cli.LocaleOf(s.cmd).Translate(why))
	d.refusal = exchange.Errorf("%s: %w", d.title, why)
	cli.Notef(s.cmd, "  Not signed: %s\n", cli.ErrorText(cli.LocaleOf(s.cmd), why))
}

// signAccepted signs what the signer has accepted. It returns the refusals of what the signer wanted to sign.
func (s *sitting) signAccepted() (refusals error) {
	for _, d := range s.decisions {
		if d.sign != nil {
			d.State = stateSigned
			if err := d.sign(); err != nil {
				s.refuse(d, err)
			}
		}
		if d.sign != nil || s.answers.names(d) {
			refusals = errors.Join(refusals, d.refusal)
		}
	}
	return refusals
}

// finish writes the replies before the outbox. If it is interrupted between them, the sitting can simply be repeated.
func (s *sitting) finish() error {
	cli.Notef(s.cmd, "\n")
	if err := errors.Join(s.writeJoinReplies(), s.writeRenewalReplies()); err != nil {
		return err
	}
	out := ""
	if len(s.snapshot.Ahead()) > len(s.inbox.Ahead()) || len(s.replies) > 0 {
		out = cli.Flag(s.cmd, "out")
		if err := snapshot.WriteOutbox(s.cmd, out, s.snapshot, s.replies...); err != nil {
			return err
		}
		snapshot.NoteNext(s.cmd, out)
	}
	if err := s.printSummary(out); err != nil {
		return err
	}
	is := func(state string) bool {
		return slices.ContainsFunc(s.decisions, func(d *decision) bool { return d.State == state })
	}
	if is(stateSigned) || !is(stateSkipped) {
		return nil
	}
	if s.answers.prompt != nil {
		return errors.New("nothing was signed")
	}
	return cli.Hint(errors.New("nothing was signed"),
		"run the command on a terminal, or name what to sign with --request-sm3 and --accept")
}

func (s *sitting) printSummary(outbox string) error {
	result := struct {
		Outbox    string      `json:"outbox,omitempty"`
		Decisions []*decision `json:"decisions"`
	}{outbox, append([]*decision{}, s.decisions...)}
	states := map[string]string{stateSigned: cli.Sprintf(s.cmd, "signed"), stateSkipped: cli.Sprintf(s.cmd, "skipped"),
		stateRefused: cli.Sprintf(s.cmd, "refused")}
	return cli.Show(s.cmd, result, func(w io.Writer) {
		if len(s.decisions) == 0 {
			cli.Printf(s.cmd, w, "No admission, review, renewal or feature waits for a signature.\n")
		}
		for _, d := range s.decisions {
			cli.Row(w, states[d.State], d.title)
		}
	})
}

// nameOf returns what people call a department, with its ID.
func nameOf(cmd *cobra.Command, s governance.Snapshot, dept exchange.Dept) string {
	m := s.Member(dept)
	return named(cmd, lang.Text{ZH: m.Name, EN: m.NameEN}, dept)
}

func named(cmd *cobra.Command, name lang.Text, dept exchange.Dept) string {
	text := strings.TrimSpace(name.In(cli.LocaleOf(cmd).Language()))
	if text == "" {
		return cli.Visible(dept)
	}
	return cli.Sprintf(cmd, "%s (%s)", cli.Visible(text), cli.Visible(dept))
}
