package main

import (
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"xinqiao/exchange/node"
)

// printLosses lists what is newer than the backup: first what the node recovers, then what is lost.
func printLosses(cmd *cobra.Command, w io.Writer, r node.Restored) {
	l := r.Losses
	if l == nil {
		printf(cmd, w, "cannot list what is lost: %s\n", r.LossesError)
		printf(cmd, w, "to list it later, run xinqiao restore --try with this backup while another node is running\n")
		return
	}
	printf(cmd, w, "compared with %s: %d newer entries\n", l.Peer, l.Entries)
	if l.RecoverableDetails > 0 {
		printf(cmd, w, "recovered from the other parties after the start: %d access details, %d legal bases\n",
			l.RecoverableDetails, l.RecoverableBases)
	}
	if l.ResponsesReceived > 0 {
		printf(cmd, w, "lost: %d received responses, with their pending notices and disposal deadlines\n",
			l.ResponsesReceived)
	}
	if l.ResponsesServed > 0 {
		printf(cmd, w, "lost: the limit counts, follow-up checks and disposal deadlines of %d served responses\n",
			l.ResponsesServed)
	}
	if l.AuditedReads > 0 {
		printf(cmd, w, "lost: who read what in %d audited reads\n", l.AuditedReads)
	}
	if len(l.Lost) > 0 {
		table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
		printHeader(cmd, table, "LOST\tID\tPARTY\tENTRY\tTIME")
		for _, one := range l.Lost {
			fmt.Fprintf(table, "%s\t%s\t%s\t%d\t%s\n", one.Kind, one.ID, one.Party, one.Index, localTimestamp(one.Time))
		}
		_ = table.Flush() // the caller reports a failed write
	}
	printf(cmd, w, "refusals, new licences and source records since %s leave no entry and cannot be listed; "+
		"see xinqiao manual operate/backup\n", localTimestamp(r.At))
}
