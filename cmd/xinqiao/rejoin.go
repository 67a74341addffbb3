package main

import (
	"errors"

	"github.com/spf13/cobra"

	"xinqiao/exchange/node"
)

// newRejoinCommand returns `xinqiao rejoin`: what a person says when a node that has
// forgotten may come back.
func newRejoinCommand() *cobra.Command {
	return newCommand(&cobra.Command{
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
		RunE: withLoaded(loadConfig, func(cmd *cobra.Command, cfg node.Config, _ []string) error {
			aside, err := node.Rejoin(cfg)
			if errors.Is(err, node.ErrRuns) {
				return &hintError{err, "stop the node first; a running node normally catches up without rejoining"}
			}
			if err != nil {
				return err
			}
			if aside != "" {
				notef(cmd, "put aside: %s; remove it when the node is ready\n", aside)
			}
			notef(cmd,
				"next: start the node (xinqiao serve --config %s); it logs when it resumes voting\n", configPath(cmd))
			return done(cmd, map[string]string{"aside": aside})
		}),
	}, configFlag, offerOutput)
}
