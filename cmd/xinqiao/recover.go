package main

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/node"
)

// newRecoverCommand returns `xinqiao recover`: one node goes on without a majority, by
// the authority's order.
func newRecoverCommand() *cobra.Command {
	var path string
	cmd := &cobra.Command{
		Use:   "recover --config FILE ORDER",
		Short: "Recover a stopped node after permanent loss of quorum",
		Long: `Make this stopped node the only voter, using an authorisation from xinqiao member recover.

The whole ledger is verified first. The authorisation must be the sharing authority's next change,
match this node and ledger, and be at most nine minutes old. Nothing may be listening at the lost
voters' addresses. At its next start the node records the authorisation first, and the other nodes
follow it. Restore votes with xinqiao member set --vote.`,
		Example: "  xinqiao recover --config /etc/xinqiao/node.yaml recovery.xq && systemctl start xinqiao",
		Args:    usageArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			cfg, err := loadNode(path)
			if err != nil {
				return err
			}
			order, err := readSmall(args[0])
			if err != nil {
				return err
			}
			rec, err := node.Recover(cmd.Context(), cfg, order, stoppedNode(cmd.Context()))
			if err != nil {
				return recoverError(err)
			}
			notef(cmd,
				"next, immediately: xinqiao serve --config %s; leave the other nodes running\n", path)
			return show(cmd, map[string]any{"node": rec.Node, "lost": rec.Lost, "entries": rec.Size, "reason": rec.Reason}, func(w io.Writer) {
				printf(cmd, w, "%s continues without %v from %d entries: %s\n",
					rec.Node, rec.Lost, rec.Size, rec.Reason)
			})
		},
	}
	cmd.Flags().StringVar(&path, "config", "", "node configuration file")
	offerOutput(cmd)
	mustRequire(cmd, "config")
	return cmd
}
