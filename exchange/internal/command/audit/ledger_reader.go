package audit

import (
	"bytes"
	"context"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/node/host"
)

// A ledgerReader reads a node's ledger, through its API or its admin socket.
type ledgerReader interface {
	Find(ctx context.Context, q exchange.LedgerQuery) (client.Found, error)
	Row(ctx context.Context, index uint64) (exchange.LedgerRow, error)
	Proof(ctx context.Context, index uint64) (exchange.LedgerProof, error)
	Evidence(ctx context.Context, indices ...uint64) ([]byte, error)
	Timestamp(ctx context.Context, size, entry uint64) ([]byte, error)
	// locate returns the index of the entry that records an exchange.
	locate(ctx context.Context, id string) (uint64, error)
}

// localFlag adds the optional --config, which selects the admin socket.
func localFlag(cmd *cobra.Command) {
	cmd.Flags().String("config", "", "read from the running node with this configuration file, instead of the API")
}

func openLedger(cmd *cobra.Command) (ledgerReader, error) {
	if err := cli.DefaultConfigWithoutAPI(cmd); err != nil {
		return nil, err
	}
	if cli.ConfigPath(cmd) != "" {
		cfg, err := cli.LoadConfig(cmd)
		return socketReader{cfg}, err
	}
	c, err := cli.Client(cmd)
	if err != nil && cli.Flag(cmd, "node") == "" {
		err = cli.Hint(err, "on the node's machine, --config FILE is enough")
	}
	return apiReader{c}, err
}

type apiReader struct{ *client.Client }

func (r apiReader) locate(ctx context.Context, id string) (uint64, error) {
	answer, err := r.Answer(ctx, id)
	if err != nil {
		return 0, cli.Hint(err, "the API finds an exchange only for the system that requested it, "+
			"while that system may fetch the response; use --config, or receipt.index of the response")
	}
	return answer.Receipt.Index, nil
}

type socketReader struct{ cfg host.Config }

func (r socketReader) Find(ctx context.Context, q exchange.LedgerQuery) (client.Found, error) {
	page, err := cli.CallNode(ctx, r.cfg, admin.SearchLedger(), q)
	return client.Found(page), err
}

func (r socketReader) Row(ctx context.Context, index uint64) (exchange.LedgerRow, error) {
	return cli.CallNode(ctx, r.cfg, admin.ShowEntry(), index)
}

func (r socketReader) Proof(ctx context.Context, index uint64) (exchange.LedgerProof, error) {
	return cli.CallNode(ctx, r.cfg, admin.ProveEntry(), index)
}

func (r socketReader) Evidence(ctx context.Context, indices ...uint64) ([]byte, error) {
	var file bytes.Buffer
	_, err := cli.Download(ctx, r.cfg, admin.ExportEntries(), indices, &file)
	return file.Bytes(), err
}

func (r socketReader) Timestamp(ctx context.Context, size, entry uint64) ([]byte, error) {
	return cli.CallNode(ctx, r.cfg, admin.ExportTimestamp(), admin.TimestampRequest{Size: size, Entry: entry})
}

func (r socketReader) locate(ctx context.Context, id string) (uint64, error) {
	return cli.CallNode(ctx, r.cfg, admin.LocateEntry(), id)
}
