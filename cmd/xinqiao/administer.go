package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange/node"
)

// maxAdministered bounds what a node answers its administrator.
const maxAdministered = 64 << 20

// administer sends a command to the running node, over its administrator's socket,
// and returns what it answers.
func administer(ctx context.Context, cfg node.Config, path string, body []byte) ([]byte, error) {
	resp, err := askNode(ctx, cfg, path, body)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAdministered+1))
	if err == nil && len(b) > maxAdministered {
		err = fmt.Errorf("the node's answer is longer than %d MiB", maxAdministered>>20)
	}
	return b, err
}

// answered is administer for what is asked and answered in JSON.
func answered[T any](ctx context.Context, cfg node.Config, path string, in any) (out T, err error) {
	body, err := json.Marshal(in)
	if err != nil {
		return out, err
	}
	b, err := administer(ctx, cfg, path, body)
	if err != nil {
		return out, err
	}
	if err := json.Unmarshal(b, &out); err != nil {
		return out, fmt.Errorf("what the node answers: %w", err)
	}
	return out, nil
}

// loadNode reads a node's configuration.
func loadNode(path string) (node.Config, error) {
	cfg, err := node.Load(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = &hintError{err, "set --config to the node.yaml created by xinqiao init"}
	case err != nil && !errors.Is(err, fs.ErrPermission):
		err = &hintError{err, "deploy/config/node.yaml documents every field"}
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

// askOwn is answered for a command with those flags.
func askOwn[T any](cmd *cobra.Command, n ownNode, path string, in any) (out T, err error) {
	cfg, err := loadNode(n.config)
	if err != nil {
		return out, err
	}
	return answered[T](cmd.Context(), cfg, path, in)
}

// paged has a command list what the department's running node answers at path, a page at a time. table
// prints a page and returns where the next one begins.
func paged[T any](cmd *cobra.Command, path string,
	table func(cmd *cobra.Command, w io.Writer, page T) (next string)) *cobra.Command {
	var own ownNode
	var cursor string
	cmd.Args = usageArgs(cobra.NoArgs)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		page, err := askOwn[T](cmd, own, path+"?"+url.Values{"cursor": {cursor}}.Encode(), nil)
		if err != nil {
			return err
		}
		next := ""
		err = show(cmd, page, func(w io.Writer) { next = table(cmd, w, page) })
		if next != "" {
			fmt.Fprintf(cmd.ErrOrStderr(), localeOf(cmd).text("More: add --cursor %s\n"), next)
		}
		return err
	}
	own.add(cmd)
	cmd.Flags().StringVar(&cursor, "cursor", "", "cursor from the previous page")
	return cmd
}

// askNode is administer for an answer of any length, which the caller reads and closes.
func askNode(ctx context.Context, cfg node.Config, path string, body []byte) (*http.Response, error) {
	return sendNode(ctx, cfg, path, bytes.NewReader(body))
}

// sendNode is askNode for a question of any length.
func sendNode(ctx context.Context, cfg node.Config, path string, body io.Reader) (*http.Response, error) {
	socket := filepath.Join(cfg.Data, node.AdminSocket)
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		var d net.Dialer
		return d.DialContext(ctx, "unix", socket)
	}}}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://node"+path, body)
	if err != nil {
		return nil, err
	}
	resp, err := client.Do(req)
	if err != nil {
		return nil, &hintError{fmt.Errorf("reach the node: %w", err), "is the node running (xinqiao doctor), and may you open its data directory? Only the user of its service may"}
	}
	if resp.StatusCode == http.StatusOK {
		return resp, nil
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAdministered))
	if err != nil {
		return nil, err
	}
	return nil, fmt.Errorf("the node refuses: %s", strings.TrimSpace(string(b)))
}
