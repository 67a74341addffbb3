package main

import (
	"encoding/json"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange/client"
)

// tailEvery is the pause before a node without news is asked again.
const tailEvery = time.Second

func newLedgerTail() *cobra.Command {
	var after int64
	var once bool
	cmd := &cobra.Command{
		Use:   "tail [--after INDEX]",
		Short: "Stream ledger entries, oldest first",
		Long: `Print each entry once, in order, as soon as a cosigned checkpoint covers it. -o json prints one
entry per line for log platforms. To resume without gaps or duplicates, set --after to the last
index you stored.

The command waits while the node is unavailable. It fails if the next entries are in an unreadable
archive: mount the archive and restart the node, or skip them with the suggested --after.`,
		Example: "  xinqiao ledger tail -o json --after 41 >> ledger.ndjson",
		RunE: withLoaded(apiClient, func(cmd *cobra.Command, c *client.Client, _ []string) error {
			out := json.NewEncoder(cmd.OutOrStdout())
			for {
				rows, err := c.Feed(cmd.Context(), after)
				switch {
				case err != nil:
					return err
				case len(rows) == 0 && once:
					return nil
				case len(rows) == 0:
					select {
					case <-cmd.Context().Done():
						return nil
					case <-time.After(tailEvery):
					}
					continue
				}
				if flagValue(cmd, "output") == "table" {
					printLedgerTable(cmd, rows)
				}
				for _, r := range rows {
					if forScript(cmd) {
						if err := out.Encode(r); err != nil {
							return err
						}
					}
					after = int64(r.Index)
				}
			}
		}),
	}
	cmd.Flags().Int64Var(&after, "after", -1, "start after this index; -1 starts at the first entry")
	cmd.Flags().BoolVar(&once, "once", false, "exit when there are no more entries")
	return cmd
}
