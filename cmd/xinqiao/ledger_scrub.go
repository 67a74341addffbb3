package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"xinqiao/exchange/node"
)

// newLedgerScrub returns `xinqiao ledger scrub`: whether a stopped node's ledger is
// still what it was.
func newLedgerScrub() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "scrub --config FILE",
		Short: "Verify a stopped node's entire ledger",
		Long: `Re-evaluate every entry and verify every signature in a stopped node's ledger, then compare the
result with the stored tree, state and cosigned checkpoint. Startup does not do this. Run it after
a disk fault, a restore or suspected tampering.

A million entries in frames of 20 take about two minutes on one core, and 400 MB of temporary
space in the data directory. Smaller frames take longer. The exit code is 3 if verification fails.`,
		Example: "  systemctl stop xinqiao && xinqiao ledger scrub --config /etc/xinqiao/node.yaml",
		RunE: withLoaded(loadConfig, func(cmd *cobra.Command, cfg node.Config, _ []string) error {
			entries, err := node.Scrub(cmd.Context(), cfg, stoppedNode(cmd.Context()), readElsewhere)
			if err != nil {
				return withHint(err, []hinted{
					{node.ErrDamaged, exitUnverified,
						fmt.Sprintf("%d entries verified before the failure; next: xinqiao ledger repair --config %s",
							entries, configPath(cmd))},
					{node.ErrRuns, exitFailed, "stop the node first"},
				})
			}
			printf(cmd, cmd.OutOrStdout(), "%d entries verified, with their signatures, the tree and the state\n",
				entries)
			return nil
		}),
	}, configFlag)
}
