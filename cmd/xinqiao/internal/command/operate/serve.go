package operate

import (
	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/cli"
	"xinqiao/cmd/xinqiao/internal/localnode"
)

// newServeCommand returns `xinqiao serve`: one department's node until it is
// told to stop.
func newServeCommand() *cobra.Command {
	var path string
	cmd := &cobra.Command{
		Use:   "serve --config FILE",
		Short: "Run a department's node",
		Long: `Run a node until SIGTERM or SIGINT. The log goes to standard error as JSON lines.

SIGHUP reloads the calling systems, data sources, keyring and certificates. A part whose files are
invalid keeps its previous state. The log lists the changed settings that need a restart.`,
		Annotations: map[string]string{cli.ServerAnnotation: ""},
		Example:     "  xinqiao serve --config /etc/xinqiao/node.yaml",
		RunE:        func(cmd *cobra.Command, _ []string) error { return localnode.Serve(cmd.Context(), path) },
	}
	cli.RequiredString(cmd, &path, "config", "node configuration file (see xinqiao manual config/node.yaml)")
	return cmd
}
