package cli

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
)

// CallNode runs an admin operation on the running node.
func CallNode[In, Out any](ctx context.Context, cfg host.Config, op admin.Operation[In, Out], in In) (Out, error) {
	out, err := op.Call(ctx, admin.NewClient(cfg.Data), in)
	return out, nodeError(err)
}

// Download is CallNode for an operation that writes a file to w.
func Download[In, Out any](
	ctx context.Context, cfg host.Config, op admin.Download[In, Out], in In, w io.Writer,
) (Out, error) {
	out, err := op.Call(ctx, admin.NewClient(cfg.Data), in, w)
	return out, nodeError(err)
}

// nodeError gives an error of the admin client its exit code and hint.
func nodeError(err error) error {
	reported, ok := errors.AsType[*admin.Error](err)
	if !ok {
		return Advise(err,
			On(admin.ErrUnreachable, ExitFailed,
				"check that the node is running (xinqiao doctor), and run this command as its service user"),
			On(admin.ErrInterrupted, ExitFailed, "check the node's log; the partial file was discarded"))
	}
	err = exchange.Errorf("the node refused the request: %w", err)
	switch exchange.KindOf(err) {
	case exchange.Forged, exchange.Integrity:
		return Exit(ExitUnverified, err)
	case exchange.Denied, exchange.Unauthenticated:
		return Exit(ExitDenied, err)
	case exchange.Unavailable:
		if reported.Hint == "" {
			return Hint(err, "try again; if the error persists, run xinqiao doctor")
		}
	}
	return err
}

// LoadNode reads a node's configuration.
func LoadNode(path string) (host.Config, error) {
	cfg, err := host.Load(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = Hint(err, "set --config to the node.yaml created by xinqiao init")
	case err != nil && !errors.Is(err, fs.ErrPermission):
		err = Hint(err, "xinqiao manual reference/configuration documents every field")
	}
	return cfg, err
}

// ConfigFlag adds the required flag --config.
func ConfigFlag(cmd *cobra.Command) {
	RequiredString(cmd, new(string), "config", "node configuration file")
}

// NodeFlags adds the flags of a command that calls the running node: the required --config, and -o.
func NodeFlags(cmd *cobra.Command) {
	OptionalNodeFlags(cmd)
	Require(cmd, "config")
}

// OptionalNodeFlags is NodeFlags for a command that also works without --config.
func OptionalNodeFlags(cmd *cobra.Command) {
	cmd.Flags().String("config", "", "configuration file of the running node")
	OutputFlag(cmd)
}

// ConfigPath returns the value of --config.
func ConfigPath(cmd *cobra.Command) string { return Flag(cmd, "config") }

// LoadConfig reads the file that --config or its default names.
func LoadConfig(cmd *cobra.Command) (host.Config, error) {
	if err := RequireConfig(cmd); err != nil {
		return host.Config{}, err
	}
	return LoadNode(ConfigPath(cmd))
}

// Call runs an admin operation on the node that --config names.
func Call[In, Out any](cmd *cobra.Command, op admin.Operation[In, Out], in In) (out Out, err error) {
	cfg, err := LoadConfig(cmd)
	if err != nil {
		return out, err
	}
	return CallNode(cmd.Context(), cfg, op, in)
}

// CallAndShow runs an admin operation and prints its result, as JSON or with table.
func CallAndShow[In, Out any](cmd *cobra.Command, op admin.Operation[In, Out], in In,
	table func(*cobra.Command, io.Writer, Out)) error {
	out, err := Call(cmd, op, in)
	if err != nil {
		return err
	}
	return Show(cmd, out, func(w io.Writer) { table(cmd, w, out) })
}

// CallRaw is Call for a command whose -o json is the node's response as it was sent, which CallRaw prints.
func CallRaw[In, Out any](cmd *cobra.Command, op admin.Operation[In, Out], in In) (out Out, err error) {
	raw, err := Call(cmd, op.Raw(), in)
	if err != nil {
		return out, err
	}
	if err := json.Unmarshal(raw, &out); err != nil {
		return out, exchange.Errorf("decode the node's response: %w", err)
	}
	if WantsJSON(cmd) {
		err = WriteRaw(cmd, raw)
	}
	return out, err
}

// Query returns the body of a command that prints the result of an admin operation without input.
func Query[Out any](op admin.Operation[admin.None, Out], table func(*cobra.Command, io.Writer, Out)) RunFunc {
	return func(cmd *cobra.Command, _ []string) error { return CallAndShow(cmd, op, admin.None{}, table) }
}

// Paged completes a command that lists the result of op by pages. table prints one and returns the next cursor.
func Paged[T any](cmd *cobra.Command, op admin.Operation[string, T],
	table func(cmd *cobra.Command, w io.Writer, page T) (next string)) *cobra.Command {
	var cursor string
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		next := ""
		defer func() { NoteCursor(cmd, next) }()
		return CallAndShow(cmd, op, cursor, func(_ *cobra.Command, w io.Writer, page T) { next = table(cmd, w, page) })
	}
	NodeFlags(cmd)
	cmd.Flags().StringVar(&cursor, "cursor", "", "cursor from the previous page")
	return cmd
}
