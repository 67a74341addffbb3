// Package bureau connects the data bureau's commands to a node: through the local socket with --config, or through the
// API as a calling system with the scope bureau. The node is trusted with nothing either way.
package bureau

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/node/host"
)

// Flags adds the flags that name a node, and -o.
func Flags(cmd *cobra.Command) {
	cli.APIFlags(cmd)
	cmd.Flags().String("config", "", "configuration file of a node that runs on this machine, instead of --node")
	cmd.Flags().String("trust", "", "the network's trust file (trust.json)")
	cmd.MarkFlagsMutuallyExclusive("config", "node")
}

// A Node is the node that a command's flags name.
type Node struct {
	// Config is the node's configuration if it is reached through its socket, and otherwise nil.
	Config *host.Config
	api    *client.Client
}

// Connect reads the flags. It makes no call yet.
func Connect(cmd *cobra.Command) (Node, error) {
	if err := cli.DefaultConfigWithoutAPI(cmd); err != nil {
		return Node{}, err
	}
	remote := cmd.Flags().Changed("node") || cli.Flag(cmd, "node") != "" && !cmd.Flags().Changed("config")
	if remote {
		api, err := cli.Client(cmd)
		if err != nil {
			return Node{}, err
		}
		return Node{api: api.Once()}, nil
	}
	if cli.ConfigPath(cmd) == "" {
		return Node{}, cli.Usagef(cmd, "name a node: with --config on its host, or with --node, --ca and --token-file")
	}
	cfg, err := cli.LoadConfig(cmd)
	return Node{Config: &cfg}, err
}

// Overview asks the node for every member's report, signed together with the challenge.
func (n Node) Overview(ctx context.Context, challenge string) (overview.Collected, error) {
	if n.Config != nil {
		return cli.CallNode(ctx, *n.Config, admin.Overview(), challenge)
	}
	path := "/api/v1/bureau/overview?challenge=" + url.QueryEscape(challenge)
	return send[overview.Collected](ctx, n.api, path, nil)
}

// Inbox returns the sharing authority's inbox as the node has encoded it.
func (n Node) Inbox(ctx context.Context) ([]byte, error) {
	if n.Config != nil {
		return cli.CallNode(ctx, *n.Config, admin.FetchInbox().Raw(), admin.None{})
	}
	return send[json.RawMessage](ctx, n.api, "/api/v1/bureau/inbox", nil)
}

// Submit has the node record a signed change, and returns the result of each entry.
func (n Node) Submit(ctx context.Context, order []byte) ([]admin.Ordered, error) {
	if n.Config != nil {
		return cli.CallNode(ctx, *n.Config, admin.SubmitOrder(), order)
	}
	return send[[]admin.Ordered](ctx, n.api, "/api/v1/bureau/changes", order)
}

// Deliver has the node take the reply to a renewal request to its department.
func (n Node) Deliver(ctx context.Context, reply []byte) (renewal.Outcome, error) {
	if n.Config != nil {
		done, err := cli.CallNode(ctx, *n.Config, admin.DeliverRenewal(), reply)
		return done.Outcome, err
	}
	done, err := send[admin.Delivered](ctx, n.api, "/api/v1/bureau/replies", reply)
	return done.Outcome, err
}

// send posts a file to a route of the API, or reads the route if file is nil.
func send[Out any](ctx context.Context, api *client.Client, path string, file []byte) (out Out, err error) {
	ctx, cancel := context.WithTimeout(ctx, cli.RetryTimeout)
	defer cancel()
	method := http.MethodGet
	var body []byte
	if file != nil {
		method = http.MethodPost
		body, _ = json.Marshal(map[string][]byte{"file": file}) // bytes always encode
	}
	response, _, err := api.Send(ctx, method, path, "", body)
	if err != nil {
		return out, err
	}
	if err := json.Unmarshal(response, &out); err != nil {
		return out, exchange.Errorf("decode the node's response: %w", err)
	}
	return out, nil
}
