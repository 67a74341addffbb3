package operate

import (
	"io"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/maintain"
)

// printLosses lists what is newer than the backup: first what the node recovers, then what is lost.
func printLosses(cmd *cobra.Command, w io.Writer, r maintain.Restored) {
	defer printUnlistedLosses(cmd, w, r.At)
	l := r.Losses
	if l == nil {
		cli.Printf(cmd, w, "cannot list what is lost: %s\n", r.LossesError)
		cli.Printf(cmd, w,
			"to list it later, run xinqiao restore --try with this backup while another node is running\n")
		return
	}
	cli.Printf(cmd, w, "compared with %s: %d newer entries\n", l.Peer, l.Entries)
	printListedLosses(cmd, w, r)
}

func printUnlistedLosses(cmd *cobra.Command, w io.Writer, since time.Time) {
	cli.Printf(cmd, w, "changes since %s that leave no entry are lost and cannot be listed:\n",
		cli.LocalTimestamp(since))
	sentences, err := node.RepeatAfterRestore(cli.LocaleOf(cmd).Language())
	if err != nil {
		sentences = []string{err.Error()}
	}
	for _, sentence := range sentences {
		cli.Printf(cmd, w, "  %s\n", sentence)
	}
	cli.Printf(cmd, w, "  Configuration files: Repeat the changes of webhooks, CRLs, HTTPS keys, passwords and other "+
		"settings.\n")
}

func printListedLosses(cmd *cobra.Command, w io.Writer, r maintain.Restored) {
	l := r.Losses
	if l.RecoverableDetails > 0 {
		cli.Printf(cmd, w, "recovered from the other parties after the start: %d access details, %d legal bases\n",
			l.RecoverableDetails, l.RecoverableBases)
	}
	if l.ResponsesReceived > 0 {
		cli.Printf(cmd, w, "lost: %d received responses, with their disposal deadlines\n",
			l.ResponsesReceived)
	}
	if l.ResponsesServed > 0 {
		cli.Printf(cmd, w, "lost: the follow-up checks and disposal deadlines of %d served responses\n",
			l.ResponsesServed)
	}
	if l.CaseChanges > 0 {
		cli.Printf(cmd, w, "lost: the case records behind %d openings and closings of cases\n", l.CaseChanges)
	}
	if l.AuditedReads > 0 {
		cli.Printf(cmd, w, "lost: who read what in %d audited reads\n", l.AuditedReads)
	}
	if len(l.Lost) > 0 {
		table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
		cli.Header(cmd, table, "LOST\tID\tDEPARTMENT\tENTRY\tTIME")
		for _, one := range l.Lost {
			cli.Row(table, one.Kind, one.ID, one.Party, one.Index, cli.LocalTimestamp(one.Time))
		}
		_ = table.Flush() // the caller reports a failed write
	}
	explained := map[string]bool{}
	for _, one := range l.Lost {
		if kind := string(one.Kind); !explained[kind] {
			explained[kind] = true
			explainLoss(cmd, w, kind)
		}
	}
}

func explainLoss(cmd *cobra.Command, w io.Writer, kind string) {
	switch kind {
	case "legal-basis":
		cli.Printf(cmd, w, "%s: no remaining access used its current version; register again what it now covers, "+
			"and then withdraw the lost one\n", kind)
	case "licence":
		cli.Printf(cmd, w, "%s: issued after this copy, then revoked, replaced or suspended; it stays so\n", kind)
	case "licence-version":
		cli.Printf(cmd, w, "%s: its next version is lost; revoke that, and issue it under a new serial number "+
			"only if it is still valid\n", kind)
	case "licence-reason":
		cli.Printf(cmd, w, "%s: the ledger's newer status applies, but its reason is lost\n", kind)
	case "deposit":
		cli.Printf(cmd, w, "%s: kept after this copy; unless it was withdrawn, the node suspends it until it is "+
			"sent again with its original idempotency key\n", kind)
	case "correction":
		cli.Printf(cmd, w, "%s: the text of a request or ruling is lost; ask the other department\n", kind)
	case "file":
		cli.Printf(cmd, w, "%s: changed after this copy; what was revoked stays revoked; put the newer file back\n",
			kind)
	}
}
