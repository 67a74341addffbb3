package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/node"
)

// callNode runs an admin operation on the running node.
func callNode[In, Out any](ctx context.Context, cfg node.Config, op admin.Operation[In, Out], in In) (Out, error) {
	out, err := op.Call(ctx, admin.NewClient(cfg.Data), in)
	return out, nodeError(err)
}

// downloadFromNode is callNode for an operation that writes a file to w.
func downloadFromNode[In, Out any](
	ctx context.Context, cfg node.Config, op admin.Download[In, Out], in In, w io.Writer,
) (Out, error) {
	out, err := op.Call(ctx, admin.NewClient(cfg.Data), in, w)
	return out, nodeError(err)
}

// nodeError gives an error of the admin client its exit code and hint.
func nodeError(err error) error {
	reported, ok := errors.AsType[*admin.Error](err)
	if !ok {
		return withHint(err, []hinted{
			{admin.ErrUnreachable, exitFailed,
				"check that the node is running (xinqiao doctor), and run this command as its service user"},
			{admin.ErrInterrupted, exitFailed, "check the node's log; the partial file was discarded"},
		})
	}
	err = fmt.Errorf("the node refused the request: %w", err)
	switch exchange.KindOf(err) {
	case exchange.Forged, exchange.Integrity:
		return exitError{exitUnverified, err}
	case exchange.Denied, exchange.Unauthenticated:
		return exitError{exitDenied, err}
	case exchange.Unavailable:
		if reported.Hint == "" {
			return &hintError{err, "try again; if the error persists, run xinqiao doctor"}
		}
	}
	return err
}

// loadNode reads a node's configuration.
func loadNode(path string) (node.Config, error) {
	cfg, err := node.Load(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = &hintError{err, "set --config to the node.yaml created by xinqiao init"}
	case err != nil && !errors.Is(err, fs.ErrPermission):
		err = &hintError{err, "xinqiao manual reference/configuration documents every field"}
	}
	return cfg, err
}

// configFlag adds the required flag --config.
func configFlag(cmd *cobra.Command) {
	requiredString(cmd, new(string), "config", "node configuration file")
}

// runningNode adds the flags of a command that calls the running node: the required --config, and -o.
func runningNode(cmd *cobra.Command) {
	optionalNode(cmd)
	mustRequire(cmd, "config")
}

// optionalNode is runningNode for a command that also works without --config.
func optionalNode(cmd *cobra.Command) {
	cmd.Flags().String("config", "", "configuration file of the running node")
	offerOutput(cmd)
}

// configPath returns the value of --config.
func configPath(cmd *cobra.Command) string { return flagValue(cmd, "config") }

// loadConfig reads the file that --config names.
func loadConfig(cmd *cobra.Command) (node.Config, error) { return loadNode(configPath(cmd)) }

// askOwn runs an admin operation on the node that --config names.
func askOwn[In, Out any](cmd *cobra.Command, op admin.Operation[In, Out], in In) (out Out, err error) {
	cfg, err := loadConfig(cmd)
	if err != nil {
		return out, err
	}
	return callNode(cmd.Context(), cfg, op, in)
}

// callAndShow runs an admin operation and prints its result, as JSON or with table.
func callAndShow[In, Out any](cmd *cobra.Command, op admin.Operation[In, Out], in In,
	table func(*cobra.Command, io.Writer, Out)) error {
	out, err := askOwn(cmd, op, in)
	if err != nil {
		return err
	}
	return show(cmd, out, func(w io.Writer) { table(cmd, w, out) })
}

// queryNode returns the body of a command that prints the result of an admin operation without input.
func queryNode[Out any](op admin.Operation[admin.None, Out], table func(*cobra.Command, io.Writer, Out)) runFunc {
	return func(cmd *cobra.Command, _ []string) error { return callAndShow(cmd, op, admin.None{}, table) }
}

// paged has a command list what the department's running node returns for op, a page at a time. table
// prints a page and returns where the next one begins.
func paged[T any](cmd *cobra.Command, op admin.Operation[string, T],
	table func(cmd *cobra.Command, w io.Writer, page T) (next string)) *cobra.Command {
	var cursor string
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		next := ""
		defer func() { noteCursor(cmd, next) }()
		return callAndShow(cmd, op, cursor, func(_ *cobra.Command, w io.Writer, page T) { next = table(cmd, w, page) })
	}
	runningNode(cmd)
	cmd.Flags().StringVar(&cursor, "cursor", "", "cursor from the previous page")
	return cmd
}

// fetchStanding returns the node's governance snapshot as the node encoded it.
func fetchStanding(ctx context.Context, cfg node.Config, part admin.StandingQuery) ([]byte, error) {
	return callNode(ctx, cfg, admin.Standing().Raw(), part)
}
