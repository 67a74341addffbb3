package operate

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
)

// printVotes says which host votes for each department that has two.
func printVotes(cmd *cobra.Command, w io.Writer, s admin.ClusterStatus) {
	for _, m := range s.Members {
		if m.Vote.Host == 0 {
			continue
		}
		args := []any{m.Department, m.Vote.Host, m.Vote.Raft}
		down := m.Vote.Unreachable || m.Vote.Fault != "" || !m.Vote.Standby && !m.Reachable
		switch {
		case down && s.Leader == "":
			cli.Printf(cmd, w, "\t%s votes on host %d (%s), which is NEEDED: start or repair it\n", args...)
		case m.Vote.Standby:
			cli.Printf(cmd, w, "\t%s votes on host %d (%s), its standby, which is NEEDED until the vote can move\n",
				args...)
		default:
			cli.Printf(cmd, w, "\t%s votes on host %d (%s)\n", args...)
		}
	}
}
