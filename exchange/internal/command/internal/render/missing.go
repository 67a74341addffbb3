package render

import (
	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
)

// NoteMissing names the members whose accesses a result of a restored node may lack.
func NoteMissing(cmd *cobra.Command, m exchange.Missing) {
	for _, dept := range m.Awaited {
		cli.Notef(cmd, "INCOMPLETE: this node was restored, and is waiting for %s to return the details of "+
			"newer accesses.\n", dept)
	}
	for _, dept := range m.Removed {
		cli.Notef(cmd, "INCOMPLETE: this node was restored, and %s was removed before it returned the details of "+
			"newer accesses.\n", dept)
	}
}
