package operate

import (
	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/command/internal/systemd"
)

// newServeCommand returns `xinqiao serve`: one department's node until it is
// told to stop.
func newServeCommand() *cobra.Command {
	var path string
	var wait, waitForKeys bool
	cmd := &cobra.Command{
		Use:   "serve --config FILE",
		Short: "Run a department's node",
		Long: `Run a node until SIGTERM or SIGINT. The log goes to standard error as JSON lines.

SIGHUP reloads the calling systems, data sources, keyring and certificates. A part whose files are
invalid keeps its previous state. The log lists the changed settings that need a restart.

With --wait, and under a systemd unit of Type=notify, the node waits for its keys, its network
addresses and disk space instead of exiting. It then exits with code 78 for an invalid configuration
file, keyring, certificate or catalogue, and with code 65 if its data needs a repair. A restart
cannot help in these two cases.`,
		Annotations: map[string]string{cli.ServerAnnotation: ""},
		Example:     "  xinqiao serve --config /etc/xinqiao/node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case wait, systemd.Supervises():
				return localnode.Supervised(cmd.Context(), path)
			case waitForKeys:
				return localnode.ServeWithKeys(cmd.Context(), path)
			}
			return localnode.Serve(cmd.Context(), path)
		},
	}
	cli.RequiredString(cmd, &path, "config", "node configuration file (see xinqiao manual config/node.yaml)")
	cmd.Flags().BoolVar(&wait, "wait", false, "wait for the keys, network addresses and disk space instead of exiting")
	cmd.Flags().BoolVar(&waitForKeys, "wait-for-keys", false,
		"wait for the key agent and its device instead of exiting")
	return cmd
}
