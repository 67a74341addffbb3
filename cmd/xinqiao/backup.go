package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"syscall"

	"github.com/spf13/cobra"

	"xinqiao/exchange/node"
)

// newBackupCommand returns `xinqiao backup`: one file from which a node comes back.
func newBackupCommand() *cobra.Command {
	var path, out string
	var to []string
	cmd := &cobra.Command{
		Use:   "backup --config FILE --out FILE",
		Short: "Back a node up, while it runs or stopped, into one encrypted file",
		Long: `Write one encrypted file from which xinqiao restore makes this node again. The node may
run, under load too; a stopped one is read from its directory. The file appears when it
is whole. If a file that the configuration names is missing or unreadable, the backup fails.

In it are the ledger, sealed details, answers under way and evidence, as of one moment; and
what the configuration names: the configuration itself, genesis, certificates and
the HTTPS key, revocation lists, the keyring file (encrypted as it is), rules, catalogue, the records of the built-in
source, the URL of the department's database, its texts for consents, and the public keys of systems and operators.

Whoever opens it reads the sealed details and the records of the built-in source, and has the key of the
HTTPS certificate and the database's password: change those two when a backup has leaked.

Not in it are
  the keyring's passphrase, so that whoever opens a backup does not have the department's SM2 keys;
  the keys themselves when an agent holds them (keyring: unix:…): back up the agent's file;
  raft's log and votes: a node that voted by an old copy could lose entries for all;
  the data of the department's own sources, including the exports in tables.dir;
  officers' sessions, and logs.

It is encrypted to the department's own encryption key, and opens with the keyring. A keyring
that is only in the backup cannot open it: keep a copy of the keyring elsewhere, or name
another key with --to, such as one that is kept offline. Then only --to's keys open it.`,
		Example: `  xinqiao backup --config /etc/xinqiao/node.yaml --out /backup/minzheng-$(date +%F).xqb
  xinqiao backup --config node.yaml --to offline.pem --out - | ssh vault 'cat > minzheng.xqb'`,
		Args: usageArgs(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if out == "-" && forScript(cmd) {
				return usageError(cmd, errors.New("standard output has the backup: -o json goes with --out FILE"))
			}
			cfg, err := loadNode(path)
			if err != nil {
				return err
			}
			var req node.BackupRequest
			if req.Config, err = readSmall(path); err != nil {
				return err
			}
			for _, name := range to {
				key, err := readSmall(name)
				if err != nil {
					return err
				}
				req.To = append(req.To, key)
			}
			var saved node.Saved
			err = produce(cmd, out, 0o600, func(w io.Writer) error {
				saved, err = backUp(cmd.Context(), cfg, req, w)
				return err
			})
			if err != nil {
				return withHint(err, []hinted{
					{node.ErrRuns, exitFailed, "the node is starting or stopping: try again in a minute"},
					{node.ErrNoLedger, exitFailed, "start the node; it has something to back up once it is ready"},
				})
			}
			fmt.Fprintf(cmd.ErrOrStderr(), "%s backed up: %d entries until %s, %d of them under a cosigned head\n", saved.Department, saved.Entries,
				saved.Until.Local().Format("2006-01-02 15:04:05 MST"), saved.Cosigned)
			return done(cmd, saved)
		},
	}
	cmd.Flags().StringVar(&path, "config", "", "the node's configuration")
	cmd.Flags().StringVar(&out, "out", "", "write the backup here, - for standard output")
	cmd.Flags().StringArrayVar(&to, "to", nil, "certificate or public key (PEM) that may open it, instead of the department's own; may be repeated")
	offerOutput(cmd)
	mustRequire(cmd, "config", "out")
	return cmd
}

// backUp asks the running node, or reads the directory of a stopped one.
func backUp(ctx context.Context, cfg node.Config, req node.BackupRequest, w io.Writer) (saved node.Saved, err error) {
	body, err := json.Marshal(req)
	if err != nil {
		return saved, err
	}
	saved, err = whole[node.Saved](ctx, cfg, "/backup", body, w)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED) {
		return node.Backup(ctx, cfg, req, w, stoppedNode())
	}
	return saved, err
}

// whole has the running node write a file, and returns what the node says is in it.
func whole[T any](ctx context.Context, cfg node.Config, path string, body []byte, w io.Writer) (about T, err error) {
	resp, err := askNode(ctx, cfg, path, body)
	if err != nil {
		return about, err
	}
	defer resp.Body.Close()
	if _, err := io.Copy(w, resp.Body); err != nil {
		return about, &hintError{fmt.Errorf("the file broke off: %w", err), "the node's log says why; nothing was kept"}
	}
	if err := json.Unmarshal([]byte(resp.Trailer.Get(node.WholeTrailer)), &about); err != nil {
		return about, fmt.Errorf("the file ends without its summary: %w", err)
	}
	return about, nil
}
