package operate

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/cli"
	"xinqiao/cmd/xinqiao/internal/localnode"
	"xinqiao/crypto/keyring"
)

// newServeCommand returns `xinqiao serve`: one department's node until it is
// told to stop.
func newServeCommand() *cobra.Command {
	var path string
	var wait bool
	cmd := &cobra.Command{
		Use:   "serve --config FILE",
		Short: "Run a department's node",
		Long: `Run a node until SIGTERM or SIGINT. The log goes to standard error as JSON lines.

SIGHUP reloads the calling systems, data sources, keyring and certificates. A part whose files are
invalid keeps its previous state. The log lists the changed settings that need a restart.`,
		Annotations: map[string]string{cli.ServerAnnotation: ""},
		Example:     "  xinqiao serve --config /etc/xinqiao/node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait {
				return serveWithKeys(cmd.Context(), path)
			}
			return localnode.Serve(cmd.Context(), path)
		},
	}
	cli.RequiredString(cmd, &path, "config", "node configuration file (see xinqiao manual config/node.yaml)")
	cmd.Flags().BoolVar(&wait, "wait-for-keys", false, "wait for the key agent and its device instead of exiting")
	return cmd
}

// serveWithKeys starts the node again for as long as its keys are unavailable. That cannot lock a device, because the
// agent does not repeat a rejected PIN.
func serveWithKeys(ctx context.Context, path string) error {
	log := localnode.Logger(slog.LevelInfo)
	for {
		err := localnode.Serve(ctx, path)
		if !errors.Is(err, keyring.ErrUnavailable) {
			return err
		}
		log.Warn("this host waits for its keys", "err", err)
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(3 * time.Second):
		}
	}
}
