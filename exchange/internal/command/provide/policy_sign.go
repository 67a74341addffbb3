package provide

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy/rule"
)

func newPolicySnapshot() *cobra.Command {
	return &cobra.Command{
		Use:     "standing --config FILE",
		Short:   "Export a snapshot for signing rules offline",
		Example: "  xinqiao policy standing --config node.yaml > standing.json",
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, _ []string) error {
			b, err := snapshot.Fetch(cmd.Context(), cfg, admin.SnapshotQuery{Rules: true, Uses: true})
			if err != nil {
				return err
			}
			return cli.WriteRaw(cmd, b)
		}),
	}
}

func newPolicyPublish() *cobra.Command {
	return &cobra.Command{
		Use:   "publish --config FILE",
		Short: "Publish rules signed by two administrators",
		Long: `Publish the signed rules (xinqiao policy sign) from the running node's rules directory, without a
restart or interrupted exchanges. Rejected rules change nothing.`,
		Example: "  xinqiao policy publish --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return publishSigned(cmd, "policy", admin.PublishRules())
		},
	}
}

// publishSigned has the node put in force what was signed by xinqiao WHAT sign.
func publishSigned(cmd *cobra.Command, what string, op admin.Operation[admin.None, []admin.Published]) error {
	cfg, err := cli.LoadConfig(cmd)
	if err != nil {
		return err
	}
	list, err := cli.CallNode(cmd.Context(), cfg, op, admin.None{})
	switch {
	case err != nil:
		return cli.Hintf(err, "the published version is unchanged; sign again: xinqiao %s sign", what)
	case len(list) == 0:
		return cli.Hintf(errors.New("nothing to publish: no version has two administrators' signatures"),
			"xinqiao %s sign must be run by both administrators", what)
	case cli.WantsJSON(cmd):
		return cli.PrintJSON(cmd.OutOrStdout(), list)
	}
	printPublished(cmd, cmd.OutOrStdout(), list)
	return nil
}

func printPublished(cmd *cobra.Command, w io.Writer, list []admin.Published) {
	for _, p := range list {
		state := cli.Sprintf(cmd, "in force already")
		if p.Changed {
			state = cli.Sprintf(cmd, "in force now, on every node")
		}
		cli.Printf(cmd, w, "%s version %d: %s\n", p.Kind, p.Version, state)
	}
}

func newPolicySign() *cobra.Command {
	var w signingFlags
	return cli.New(&cobra.Command{
		Use:   "sign --config FILE [--keyring FILE] [DIR]",
		Short: "Review and sign rule changes",
		Long: `Explain the rules and their changes from the published version, then sign them. The owner and the
security administrator each sign with a personal key (xinqiao admin key). Without --keyring, this
is only a preview.

The first signature writes DIR/*.half. The second writes DIR/*.signed for xinqiao policy publish.
Sign on your own machine, with --standing and copies of the rules, catalogue and configuration: on
the node, its operator could show you a different text from the one you sign.`,
		Example: "  xinqiao policy sign --config node.yaml --keyring owner.xq --lang en",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cli.WantsJSON(cmd) {
				return cli.Usagef(cmd, "-o json is not supported when signing; use xinqiao policy diff -o json")
			}
			end, err := w.end(cmd)
			if err != nil {
				return err
			}
			return signRules(cmd, cli.First(args), w, end)
		},
	}, w.add)
}

// signingFlags are those of who signs, and until when.
type signingFlags struct {
	keys      keystore.Flags
	until     string
	bringBack bool
}

func (w *signingFlags) add(cmd *cobra.Command) {
	w.keys.AddSigner(cmd)
	cmd.Flags().StringVar(&w.until, "until", "", "expiry date, set by the first signer (default: in one year)")
	cmd.Flags().BoolVar(&w.bringBack, "bring-back", false,
		"sign although the change brings back what an earlier one removed; both signers give it")
}

func (w *signingFlags) end(cmd *cobra.Command) (time.Time, error) {
	if w.until == "" {
		return cli.Now(cmd).AddDate(1, 0, 0), nil
	}
	end, err := time.ParseInLocation(time.DateOnly, w.until, time.Local)
	if err != nil || !end.After(cli.Now(cmd)) {
		return end, cli.Usagef(cmd, "--until %s: want a future date, such as 2027-12-31", w.until)
	}
	return end, nil
}

// signing is what an administrator is about to sign, and how.
type signing struct {
	*governance.Signing
	by func(rule.Signer) error
}

// sign signs what was shown, if there is a keyring; xinqiao WHAT publish is what comes after the second.
func (w *signingFlags) sign(cmd *cobra.Command, what string, list []signing) error {
	for _, s := range list { // first, so that no bundle is signed if one is refused
		if err := w.checkRevived(cmd, s.Signing); err != nil {
			return err
		}
	}
	if w.keys.Keyring == "" {
		cli.Notef(cmd, "Nothing was signed: add --keyring to sign.\n")
		return nil
	}
	keys, err := w.keys.Open(gm.Emmansun())
	if err != nil {
		return err
	}
	defer keys.Close()
	done := 0
	for _, s := range list {
		if err := s.by(keys); errors.Is(err, governance.ErrSignedAlready) {
			continue
		} else if err != nil {
			return cli.Advise(err,
				cli.On(governance.ErrNotSigner, cli.ExitDenied,
					"list the administrators with xinqiao member list -o json; if they have changed, use a newer --standing"),
				cli.On(rule.ErrSigners, cli.ExitUnverified,
					"an owner and a security administrator must sign; if the first signature is wrong, remove its file and restart"))
		}
		done++
		next := cli.Sprintf(cmd, "now the other administrator signs: xinqiao %s sign", what)
		if s.Second {
			next = cli.Sprintf(cmd, "signed by two: xinqiao %s publish", what)
			if s.Kind == rule.KindRules {
				next += cli.Sprintf(cmd, ", or for a new item: xinqiao item publish")
			}
		}
		cli.Notef(cmd, "Signed %s version %d; %s\n", s.Kind, s.Manifest.Version, next)
	}
	if done == 0 {
		return cli.Hint(governance.ErrSignedAlready, "ask the owner or the security administrator to sign it")
	}
	return nil
}

// checkRevived lists what a change brings back, and refuses to sign it without --bring-back.
func (w *signingFlags) checkRevived(cmd *cobra.Command, s *governance.Signing) error {
	if len(s.Revived) == 0 {
		return nil
	}
	cli.Printf(cmd, cmd.OutOrStdout(), "!! This may bring back what was removed or replaced:\n")
	language := cli.LocaleOf(cmd).Language() // that of the line above
	for _, r := range s.Revived {
		fmt.Fprintf(cmd.OutOrStdout(), "   %s\n", cli.Visible(r.Text().In(language)))
	}
	if !w.bringBack && w.keys.Keyring != "" {
		return cli.Hint(errors.New("nothing was signed, because the files may be an older copy"),
			"start the node if it is stopped, so that it can tell; put the current files back; "+
				"or, if all of that should apply again, add --bring-back")
	}
	s.ConfirmRevived()
	return nil
}

// checkRules is everything that policy check and policy sign require of the rules in dir, or in the configured
// directory. It returns what they permit and what waits for a signature, and notes what that would break.
func checkRules(cmd *cobra.Command, cfg host.Config, dir string, s governance.Snapshot, until time.Time) (
	book governance.RuleBook, can []rule.Access, waiting []governance.Signing, err error) {
	dir = cmp.Or(dir, cfg.Rules)
	if book, can, err = snapshot.Permits(cfg, dir, s); err != nil { // its examples hold, and both judges agree
		return book, nil, nil, err
	}
	waiting, err = governance.Signings(gm.Emmansun(), cfg.Department, dir, s, cli.Now(cmd), until)
	if err != nil {
		return book, nil, nil, adviseSigning(err)
	}
	for _, next := range waiting {
		noteLimits(cmd, governance.NearLimits(next.Files))
	}
	if len(waiting) == 0 {
		return book, can, nil, nil
	}
	rules := impact.Rules(cfg.Department, book.Rules, cli.Now(cmd))
	restrictions := impact.Restrictions(book.Restrictions)
	err = snapshot.NoteBreakage(cmd, s, func(u impact.Use) []impact.Fault {
		return append(rules(u),
			restrictions(u)...)
	})
	return book, can, waiting, err
}

func adviseSigning(err error) error {
	if errors.Is(err, rule.ErrTooLarge) {
		return cli.Hint(err, "see the sizes in xinqiao manual reference/limits")
	}
	return cli.Advise(err,
		cli.On(rule.ErrBundle, cli.ExitFailed, "remove that file from the rules directory and sign again"))
}

func signRules(cmd *cobra.Command, dir string, w signingFlags, until time.Time) error {
	cfg, s, err := snapshot.LoadWithRules(cmd)
	if err != nil {
		return err
	}
	book, _, list, err := checkRules(cmd, cfg, dir, s, until)
	if err != nil {
		return err
	}
	if len(list) == 0 {
		cli.Notef(cmd, "Nothing to sign: the rules match the signed version.\n")
		return nil
	}
	waiting := make([]signing, len(list))
	for i := range list {
		if err := showRules(cmd, cmd.OutOrStdout(), list[i], book); err != nil {
			return err
		}
		showReadings(cmd, cmd.OutOrStdout(), cfg, list[i], book)
		waiting[i] = signing{&list[i], list[i].Sign}
	}
	return w.sign(cmd, "policy", waiting)
}

// showVersion says which version of what is to be signed, and warns of one that leaves others out.
func showVersion(cmd *cobra.Command, to io.Writer, next governance.Signing) {
	m := next.Manifest
	cli.Printf(cmd, to, "== %s of %s, version %d, from %s to %s\n", m.Kind, m.Publisher, m.Version,
		cli.LocalTime(time.Unix(m.NotBefore, 0)), cli.LocalTime(time.Unix(m.NotAfter, 0)))
	warnOfGap(cmd, to, next)
}

func warnOfGap(cmd *cobra.Command, to io.Writer, next governance.Signing) {
	m := next.Manifest
	if m.Version != next.Before+1 {
		cli.Printf(cmd, to,
			"!! WARNING: the last provable version signed by two administrators is %d, but this would be %d.\n"+
				"!! The node's operator could use a high number to override later versions. Sign only if you know the reason.\n", next.Before, m.Version)
	}
}

// show says in plain words what is signed, and what it changes. It reads the very bytes
// that are signed: the directory may have changed since it was checked.
func showRules(cmd *cobra.Command, to io.Writer, next governance.Signing, book governance.RuleBook) error {
	showVersion(cmd, to, next)
	if next.Kind == rule.KindRestrictions {
		return showText(cmd, to, string(next.Last[rule.RestrictionsFile]), string(next.Files[rule.RestrictionsFile]))
	}
	before, after := next.ChangedRules()
	shown := after
	if !isAbridged(next) {
		all, err := book.Instead(next.Files)
		if err != nil {
			return err
		}
		shown = all.Rules
	}
	for _, r := range shown {
		fmt.Fprintln(to, rule.Paraphrase(r, book.Vocabulary, string(cli.LocaleOf(cmd).Content())))
	}
	noteUnchanged(cmd, to, len(next.Files)-len(shown))
	cli.Printf(cmd, to, "-- what changes\n")
	can, err := rule.Accesses(after, book.Baseline, cli.Now(cmd))
	if err != nil {
		return err
	}
	could, err := rule.Accesses(before, book.Baseline, cli.Now(cmd))
	if err != nil {
		return err
	}
	gained, lost := rule.Changes(could, can)
	changed := rule.SettingChanges(rule.Bundle{Rules: before}, rule.Bundle{Rules: after})
	return printChanges(cmd, to, gained, lost, changed)
}

// isAbridged reports whether a signer is shown only the files that change. A small bundle is shown whole, and so is one
// that is signed again unchanged.
func isAbridged(next governance.Signing) bool {
	return rule.TextSize(next.Files) > rule.MaxUndivided && !maps.EqualFunc(next.Files, next.Last, bytes.Equal)
}

func noteUnchanged(cmd *cobra.Command, to io.Writer, files int) {
	if files > 0 {
		cli.Printf(cmd, to, "%d files are as two administrators last signed them, and are not shown\n", files)
	}
}

// showText prints a text whole, and then the lines from the first to the last in which it
// differs from the one before. Order and indentation have a meaning in YAML: a line that
// has only moved is a change.
func showText(cmd *cobra.Command, to io.Writer, before, now string) error {
	was, is := strings.SplitAfter(before, "\n"), strings.SplitAfter(now, "\n")
	cli.Printf(cmd, to, "%s\n-- what changes\n", now)
	switch before {
	case now:
		_, err := cli.Printf(cmd, to, "nothing\n")
		return err
	case "":
		_, err := cli.Printf(cmd, to, "all of it is new\n")
		return err
	}
	for len(was) > 0 && len(is) > 0 && was[0] == is[0] {
		was, is = was[1:], is[1:]
	}
	for len(was) > 0 && len(is) > 0 && was[len(was)-1] == is[len(is)-1] {
		was, is = was[:len(was)-1], is[:len(is)-1]
	}
	for _, line := range was {
		fmt.Fprintf(to, "- %s\n", strings.TrimRight(line, "\r\n"))
	}
	for _, line := range is {
		fmt.Fprintf(to, "+ %s\n", strings.TrimRight(line, "\r\n"))
	}
	return nil
}
