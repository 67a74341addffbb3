package audit

import (
	"context"
	"encoding/hex"
	"errors"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger/archive"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/verify"
)

// newLedgerArchive returns `xinqiao ledger archive`: what a node has sealed, in plain files.
func newLedgerArchive() *cobra.Command {
	var path, out, check, trust string
	cmd := &cobra.Command{
		Use:   "archive (--config FILE --out DIR | --verify DIR --trust TRUST)",
		Short: "Update or verify a ledger archive",
		Long: `With --out, update an archive from a running node. It contains sealed entries (2^20 per file, each
with an evidence file), all ledger hashes, the cosigned checkpoint, certificates and CRLs, but no
access details. Updates are incremental and suit a nightly job. See xinqiao manual operate/archive.

With --verify, verify a whole archive offline against the trust file. The exit code is 3 if
verification fails.`,
		Example: `  xinqiao ledger archive --config /etc/xinqiao/node.yaml --out /srv/archive
  xinqiao ledger archive --verify /srv/archive --trust trust.json`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if check != "" {
				return verifyArchive(cmd, check, trust)
			}
			cfg, err := cli.LoadNode(path)
			if err != nil {
				return err
			}
			done, err := archive.Write(cmd.Context(), out, archivedNode{cfg})
			for _, sh := range done.Shards {
				cli.Outf(cmd, "archived: entries %d to %d\n", sh.First, sh.Next-1)
			}
			if err != nil {
				return err
			}
			cli.Outf(cmd, "%d entries are under the archive's tree head\n", done.Size)
			cli.Notef(cmd, "Check it: xinqiao ledger archive --verify %s --trust TRUST\n", out)
			return nil
		},
	}
	cmd.Flags().StringVar(&path, "config", "", "node configuration file")
	cmd.Flags().StringVar(&out, "out", "", "archive directory")
	cmd.Flags().StringVar(&check, "verify", "", "verify the archive in this directory")
	cmd.Flags().StringVar(&trust, "trust", "", "trust file from the sharing authority")
	cmd.MarkFlagsRequiredTogether("config", "out")
	cmd.MarkFlagsRequiredTogether("verify", "trust")
	cmd.MarkFlagsOneRequired("out", "verify")
	cmd.MarkFlagsMutuallyExclusive("out", "verify")
	return cmd
}

func verifyArchive(cmd *cobra.Command, dir, trustFile string) error {
	trust, err := fileio.ReadTrust(trustFile)
	if err != nil {
		return err
	}
	progress := verify.ProgressAs(cmd.ErrOrStderr(), "", cli.LocaleOf(cmd).Text("%d of %d entries, %s to go\n"), time.Now)
	r, err := archive.Verify(cmd.Context(), dir, trust, progress)
	if err != nil {
		return cli.Advise(err, cli.On(archive.ErrDamaged, cli.ExitUnverified,
			"preserve the directory, and verify another copy or another department's archive"))
	}
	w := cmd.OutOrStdout()
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(w, r)
	}
	cli.Printf(cmd, w, "proven: the hashes of %d entries of %s, under a head that a quorum has cosigned\n",
		r.Size, r.Origin)
	if len(r.Shards) > 0 {
		cli.Printf(cmd, w, "proven: %d entries in %d files, from %s to %s\n",
			r.Entries, len(r.Shards), r.From.Local().Format(time.RFC3339), r.To.Local().Format(time.RFC3339))
	}
	for _, number := range r.Missing {
		cli.Printf(cmd, w, "NOT HERE: file %05d.shard\n", number)
	}
	return nil
}

// archivedNode is a running node as its administrator reaches it.
type archivedNode struct{ cfg host.Config }

var _ archive.Source = archivedNode{}

func (a archivedNode) State(ctx context.Context) (archive.State, error) {
	return cli.CallNode(ctx, a.cfg, admin.ArchiveStatus(), admin.None{})
}

func (a archivedNode) Shard(ctx context.Context, number uint64, w io.Writer) error {
	_, err := cli.Download(ctx, a.cfg, admin.ArchiveShard(), admin.Span{From: number}, w)
	return err
}

func (a archivedNode) Evidence(ctx context.Context, number uint64, w io.Writer) error {
	_, err := cli.Download(ctx, a.cfg, admin.ArchiveEvidence(), admin.Span{From: number}, w)
	return err
}

func (a archivedNode) Hashes(ctx context.Context, from, to uint64, w io.Writer) error {
	_, err := cli.Download(ctx, a.cfg, admin.ArchiveHashes(), admin.Span{From: from, To: to}, w)
	return err
}

// newLedgerPrune returns `xinqiao ledger prune`: room on a node's disk.
func newLedgerPrune() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "prune --config FILE",
		Short: "Remove archived entries past their retention period from a node",
		Long: `Remove entries past their retention period from a running node. Entries are removed only after the
node has verified a copy in an archive listed under archives in its configuration.

The node keeps all hashes, governance records and certificates, and every access whose details it
stores, so proofs, cosigning and replication continue. It reads pruned entries from the archive
while that is mounted.`,
		Example: "  xinqiao ledger prune --config /etc/xinqiao/node.yaml",
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, _ []string) error {
			done, err := cli.Download(cmd.Context(), cfg, admin.Prune(), admin.None{}, io.Discard)
			if err != nil {
				return err
			}
			for _, p := range done {
				cli.Outf(cmd, "entries %d to %d: %d pruned, %d kept\n", p.First, p.Next-1, p.Before-p.Kept, p.Kept)
			}
			if len(done) == 0 {
				cli.Outf(cmd, "nothing is old enough\n")
			}
			return nil
		}),
	}, cli.ConfigFlag)
}

// newLedgerProve returns `xinqiao ledger prove`: what anyone can check with nothing but a web
// server's files.
func newLedgerProve() *cobra.Command {
	var trust, leaf, since string
	var index uint64
	cmd := &cobra.Command{
		Use:   "prove ARCHIVE --trust TRUST (--entry INDEX --leaf SM3 | --since CHECKPOINT)",
		Short: "Verify an inclusion or consistency proof from an archive",
		Long: `Verify a proof from an archive directory or URL. --entry and --leaf prove that the ledger includes
an entry with the hash from xinqiao ledger show. --since proves that the ledger extends a
checkpoint that you saved earlier. The server is not trusted. The exit code is 3 if the proof
fails.`,
		Example: `  xinqiao ledger prove https://archive.example/ --trust trust.json --entry 42 --leaf 4d3c…
  xinqiao ledger prove /srv/archive --trust trust.json --since checkpoint-2026`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			hash, err := hex.DecodeString(leaf)
			if leaf != "" && (err != nil || len(hash) != gm.HashSize) {
				return cli.Usagef(cmd, "--leaf: want the 64 hexadecimal digits printed by xinqiao ledger show")
			}
			t, err := fileio.ReadTrust(trust)
			if err != nil {
				return err
			}
			tree, err := archive.Open(archiveAt(cmd.Context(), args[0]), t)
			if err == nil && since != "" {
				err = continues(tree, since)
			} else if err == nil {
				err = tree.Includes(index, gm.Digest(hash))
			}
			if err != nil {
				return cli.Exit(cli.ExitUnverified, exchange.Errorf("not proven: %w", err))
			}
			cli.Outf(cmd, "proven under the head of %d entries of %s\n", tree.Size, tree.Origin)
			return nil
		},
	}
	flags := cmd.Flags()
	cli.RequiredString(cmd, &trust, "trust", "trust file from the sharing authority")
	flags.Uint64Var(&index, "entry", 0, "entry index")
	flags.StringVar(&leaf, "leaf", "", "leaf hash of the entry, 64 hexadecimal digits")
	flags.StringVar(&since, "since", "", "file with an earlier checkpoint")
	cmd.MarkFlagsRequiredTogether("entry", "leaf")
	cmd.MarkFlagsOneRequired("entry", "since")
	cmd.MarkFlagsMutuallyExclusive("entry", "since")
	return cmd
}

func continues(tree *archive.Tree, path string) error {
	earlier, err := fileio.ParseFile(path, os.ReadFile, checkpoint.Parse)
	if err != nil {
		return err
	}
	return tree.Continues(earlier.Checkpoint)
}

// maxArchived bounds a file that a web server sends: a tile, a tree head or the certificates.
const maxArchived = 16 << 20

// archiveAt returns the files of a directory or of a web server.
func archiveAt(ctx context.Context, place string) archive.Get {
	if !strings.HasPrefix(place, "https://") && !strings.HasPrefix(place, "http://") {
		return archive.Dir(place)
	}
	return func(path string) ([]byte, error) {
		ctx, cancel := context.WithTimeout(ctx, cli.ResponseTimeout)
		defer cancel()
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(place, "/")+"/"+path, nil)
		if err != nil {
			return nil, err
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return nil, err
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return nil, exchange.Errorf("%s: %s", path, resp.Status)
		}
		b, err := io.ReadAll(io.LimitReader(resp.Body, maxArchived+1))
		if len(b) > maxArchived {
			err = errors.Join(err, exchange.Errorf("%s exceeds the size limit", path))
		}
		return b, err
	}
}
