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

// ownNode is what the commands share that have the department's running node do something.
type ownNode struct{ config string }

func (n *ownNode) add(cmd *cobra.Command) {
	n.flags(cmd)
	mustRequire(cmd, "config")
}

func (n *ownNode) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&n.config, "config", "", "configuration file of the running node")
	offerOutput(cmd)
}

// askOwn is callNode for a command with those flags.
func askOwn[In, Out any](cmd *cobra.Command, n ownNode, op admin.Operation[In, Out], in In) (out Out, err error) {
	cfg, err := loadNode(n.config)
	if err != nil {
		return out, err
	}
	return callNode(cmd.Context(), cfg, op, in)
}

// paged has a command list what the department's running node returns for op, a page at a time. table
// prints a page and returns where the next one begins.
func paged[T any](cmd *cobra.Command, op admin.Operation[string, T],
	table func(cmd *cobra.Command, w io.Writer, page T) (next string)) *cobra.Command {
	var own ownNode
	var cursor string
	cmd.Args = usageArgs(cobra.NoArgs)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		page, err := askOwn(cmd, own, op, cursor)
		if err != nil {
			return err
		}
		next := ""
		err = show(cmd, page, func(w io.Writer) { next = table(cmd, w, page) })
		if next != "" {
			notef(cmd, "More: add --cursor %s\n", next)
		}
		return err
	}
	own.add(cmd)
	cmd.Flags().StringVar(&cursor, "cursor", "", "cursor from the previous page")
	return cmd
}

// fetchStanding returns the node's governance snapshot as the node encoded it.
func fetchStanding(ctx context.Context, cfg node.Config, part admin.StandingQuery) ([]byte, error) {
	return callNode(ctx, cfg, admin.Standing().Raw(), part)
}
