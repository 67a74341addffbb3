package govern

import (
	"errors"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/bureau"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/ledger"
)

func newAuthoritySubmit() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "submit OUTBOX",
		Short: "Submit what the sharing authority has signed",
		Long: `Record the outbox's changes in the ledger, in the order in which they were signed, and deliver each
renewal to its department. Connect as for xinqiao authority fetch.

If anything is left undone, the command exits with 1. Run it again with the same file, at any node:
what has taken effect is not repeated.`,
		Example: `  xinqiao authority submit outbox.json --node https://node.zhujian.example:8443 --ca web-ca.pem \
    --token-file bureau.token`,
		Args: cli.ExactArgs(1),
		RunE: cli.With(bureau.Connect, func(cmd *cobra.Command, node bureau.Node, args []string) error {
			box, err := snapshot.ReadOutbox(args[0])
			if err != nil {
				return err
			}
			done, err := submit(cmd, node, box)
			return errors.Join(err, cli.ShowJSON(cmd, done))
		}),
	}, bureau.Flags)
}

// A submission is what became of an outbox.
type submission struct {
	Entries []admin.Ordered `json:"entries,omitempty"`
	// Unsubmitted counts the changes from the first one that the node did not confirm.
	Unsubmitted int        `json:"unsubmitted"`
	Renewals    []delivery `json:"renewals,omitempty"`
}

// A delivery is what became of the reply to a renewal request. It has an outcome or an error.
type delivery struct {
	Department exchange.Dept   `json:"department"`
	Outcome    renewal.Outcome `json:"outcome,omitempty"`
	Error      string          `json:"error,omitempty"`
}

// submit prints what becomes of each part of an outbox, unless the command prints JSON, and fails unless all took
// effect. The replies do not depend on the changes, so they are delivered even if a change fails.
func submit(cmd *cobra.Command, node bureau.Node, box governance.Outbox) (done submission, err error) {
	err = done.record(cmd, node, box.Orders)
	return done, errors.Join(err, done.deliver(cmd, node, box.Replies))
}

// record stops at a change that the ledger does not take, because each later one is chained to it. A change that was
// taken but had no effect does not stop the others.
func (s *submission) record(cmd *cobra.Command, node bureau.Node, orders [][]byte) (failure error) {
	for i, order := range orders {
		entries, err := governance.OrderEntries(order)
		if err != nil {
			return err
		}
		results, err := node.Submit(cmd.Context(), order)
		if err == nil && len(results) != len(entries) {
			err = errors.New("the node's response does not match the change")
		}
		if err != nil {
			s.Unsubmitted = len(orders) - i
			if len(orders) > 1 {
				cli.Notef(cmd, "%d of %d changes are not submitted.\n", s.Unsubmitted, len(orders))
			}
			return outdatedAdvice(err)
		}
		s.Entries = append(s.Entries, results...)
		for n, r := range results {
			if !cli.WantsJSON(cmd) {
				cli.Outf(cmd, "entry %s at %d: %s (%s)\n", entries[n].ID, r.Index,
					cli.Visible(strings.TrimSpace(r.Result+" "+r.Slot)), cli.Visible(describeEntry(cmd, entries[n])))
			}
			if r.Result != ledger.Committed.String() && failure == nil {
				failure = cli.Hint(exchange.Errorf("entry %s is %s: %s", r.Entry, r.Result, r.Slot),
					"the snapshot was out of date; fetch a new one (xinqiao authority fetch) "+
						"and sign that change again")
			}
		}
	}
	return failure
}

// describeEntry says in a few words what an entry of the authority changes.
func describeEntry(cmd *cobra.Command, e ledger.Entry) string {
	if e.Fact == nil {
		return e.Kind.String()
	}
	switch c := *e.Fact; {
	case c.Type == ledger.FactMember && c.Action == ledger.Set:
		return cli.Sprintf(cmd, "membership of %s", c.Key)
	case c.Type == ledger.FactCert && c.Action == ledger.Set:
		return cli.Sprintf(cmd, "certificates of %s", c.Key)
	case c.Type == ledger.FactCatalogueReview:
		return cli.Sprintf(cmd, "catalogue review of %s", c.Key)
	case c.Type == ledger.FactFeature:
		return cli.Sprintf(cmd, "feature %s", ledger.FeatureOf(c.Key))
	}
	return e.Fact.Action.String() + " " + e.Fact.Type.String() + " " + e.Fact.Key
}

// outdatedAdvice replaces the node's refusal of an outdated change with what the signer has to do.
func outdatedAdvice(err error) error {
	if exchange.AsError(err).Code != exchange.CodeOutdated {
		return err
	}
	return cli.Hint(errors.New("the change was signed from an outdated snapshot: another one was recorded first"),
		"fetch a new snapshot (xinqiao authority fetch), and sign the change again")
}

// deliveriesAtOnce keeps a few nodes that do not respond from delaying the rest.
const deliveriesAtOnce = 4

func (s *submission) deliver(cmd *cobra.Command, node bureau.Node, replies []governance.RenewalReply) error {
	s.Renewals = make([]delivery, len(replies))
	places := make(chan struct{}, deliveriesAtOnce)
	var delivering sync.WaitGroup
	for i, reply := range replies {
		places <- struct{}{}
		delivering.Go(func() {
			defer func() { <-places }()
			outcome, err := node.Deliver(cmd.Context(), reply.File)
			s.Renewals[i] = delivery{Department: reply.Department, Outcome: outcome}
			if err != nil {
				s.Renewals[i].Error = whyUndelivered(cmd, err)
			}
		})
	}
	delivering.Wait()
	var failed []exchange.Dept
	for _, d := range s.Renewals {
		text, delivered := d.describe(cmd)
		if !delivered {
			failed = append(failed, d.Department)
		}
		if !cli.WantsJSON(cmd) {
			cli.Outf(cmd, "renewal of %s: %s\n", cli.Visible(d.Department), text)
		}
	}
	if failed == nil {
		return nil
	}
	return cli.Hint(exchange.Errorf("renewals that were not installed: %s", cli.CommaList(failed)),
		"once the cause is fixed, submit the same file again")
}

// whyUndelivered leaves out the node's hint, which is about retrying an exchange.
func whyUndelivered(cmd *cobra.Command, err error) string {
	e := exchange.AsError(err)
	switch {
	case e.Code == exchange.CodePeerDown:
		return cli.Sprintf(cmd, "its node cannot be reached")
	case e.Code == "":
		return cli.OneLine(cli.LocaleOf(cmd).Translate(err))
	}
	return cli.OneLine(cli.LocaleOf(cmd).Text(strings.TrimPrefix(e.Msg, string(e.Code)+" ")))
}

func (d delivery) describe(cmd *cobra.Command) (text string, delivered bool) {
	switch d.Outcome {
	case renewal.Installed:
		return cli.Sprintf(cmd, "installed"), true
	case renewal.AlreadyInstalled:
		return cli.Sprintf(cmd, "installed earlier"), true
	case renewal.WaitingForStandby:
		return cli.Sprintf(cmd, "delivered; the node installs it when its standby has the new keys"), true
	}
	return cli.Sprintf(cmd, "not installed: %s", cli.Dash(d.Error)), false
}
