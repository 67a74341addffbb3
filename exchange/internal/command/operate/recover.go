package operate

import (
	"errors"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
)

// newRecoverCommand returns `xinqiao recover`: one node goes on without a majority, by
// the authority's order.
func newRecoverCommand() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "recover --config FILE ORDER",
		Short: "Recover a stopped node after permanent loss of quorum",
		Long: `Make this stopped node the only voter, using an authorisation from xinqiao member recover.

The whole ledger is verified first. The authorisation must be the sharing authority's next change,
match this node and ledger, and be at most nine minutes old. Nothing may be listening at the lost
voters' addresses. At its next start the node records the authorisation first, and the other nodes
follow it. Restore votes with xinqiao member set --vote.`,
		Example: "  xinqiao recover --config /etc/xinqiao/node.yaml recovery.xq && systemctl start xinqiao",
		Args:    cli.ExactArgs(1),
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, args []string) error {
			order, err := fileio.ReadSmall(args[0])
			if err != nil {
				return err
			}
			rec, err := maintain.Recover(cmd.Context(), cfg, order, localnode.Stopped(cmd.Context()))
			if err != nil {
				return localnode.RecoverError(err)
			}
			cli.Notef(cmd,
				"next, immediately: xinqiao serve --config %s; leave the other nodes running\n", cli.ConfigPath(cmd))
			return cli.Showf(cmd,
				map[string]any{"node": rec.Node, "lost": rec.Lost, "entries": rec.Size, "reason": rec.Reason},
				"%s continues without %v from %d entries: %s\n", rec.Node, rec.Lost, rec.Size, rec.Reason)
		}),
	}, cli.ConfigFlag, cli.OutputFlag)
}

// newRejoinCommand returns `xinqiao rejoin`: what a person says when a node that has
// forgotten may come back.
func newRejoinCommand() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "rejoin --config FILE",
		Short: "Rejoin the cluster after a disk loss or rollback",
		Long: `Prepare a stopped node to rejoin after its disk was lost or rolled back. Such a voter refuses to
start, because voting without its earlier votes and acknowledged entries could lose committed
data.

The Raft log and votes are moved aside; the ledger, outbox and keys remain. At its next start the
node gets the log from the leader and does not vote until it has caught up. Do not rejoin more
voters at once than the cluster can tolerate losing.

First find the cause of the rollback, and make sure that no other copy of this node is running.`,
		Example: "  xinqiao rejoin --config /etc/xinqiao/node.yaml && systemctl start xinqiao",
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, _ []string) error {
			aside, err := maintain.Rejoin(cfg)
			if errors.Is(err, maintain.ErrRuns) {
				return cli.Hint(err, "stop the node first; a running node normally catches up without rejoining")
			}
			if err != nil {
				return err
			}
			if aside != "" {
				cli.Notef(cmd, "put aside: %s; remove it when the node is ready\n", aside)
			}
			cli.Notef(cmd, "next: start the node (xinqiao serve --config %s); it logs when it resumes voting\n",
				cli.ConfigPath(cmd))
			return cli.ShowJSON(cmd, map[string]string{"aside": aside})
		}),
	}, cli.ConfigFlag, cli.OutputFlag)
}
