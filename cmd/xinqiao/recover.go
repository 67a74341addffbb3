package main

import (
	"github.com/spf13/cobra"

	"xinqiao/exchange/node"
)

// newRecoverCommand returns `xinqiao recover`: one node goes on without a majority, by
// the authority's order.
func newRecoverCommand() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "recover --config FILE ORDER",
		Short: "Recover a stopped node after permanent loss of quorum",
		Long: `Make this stopped node the only voter, using an authorisation from xinqiao member recover.

The whole ledger is verified first. The authorisation must be the sharing authority's next change,
match this node and ledger, and be at most nine minutes old. Nothing may be listening at the lost
voters' addresses. At its next start the node records the authorisation first, and the other nodes
follow it. Restore votes with xinqiao member set --vote.`,
		Example: "  xinqiao recover --config /etc/xinqiao/node.yaml recovery.xq && systemctl start xinqiao",
		Args:    cobra.ExactArgs(1),
		RunE: withLoaded(loadConfig, func(cmd *cobra.Command, cfg node.Config, args []string) error {
			order, err := readSmall(args[0])
			if err != nil {
				return err
			}
			rec, err := node.Recover(cmd.Context(), cfg, order, stoppedNode(cmd.Context()))
			if err != nil {
				return recoverError(err)
			}
			notef(cmd,
				"next, immediately: xinqiao serve --config %s; leave the other nodes running\n", configPath(cmd))
			return showf(cmd, map[string]any{"node": rec.Node, "lost": rec.Lost, "entries": rec.Size, "reason": rec.Reason},
				"%s continues without %v from %d entries: %s\n",
				rec.Node, rec.Lost, rec.Size, rec.Reason)
		}),
	}, configFlag, offerOutput)
}
