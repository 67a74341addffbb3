package main

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"syscall"

	"github.com/spf13/cobra"

	"xinqiao/exchange/admin"
	"xinqiao/exchange/node"
)

// newBackupCommand returns `xinqiao backup`: one file from which a node comes back.
func newBackupCommand() *cobra.Command {
	var path, out string
	var to []string
	cmd := &cobra.Command{
		Use:   "backup --config FILE --out FILE",
		Short: "Back up a node to an encrypted file",
		Long: `Write an encrypted backup for xinqiao restore. The node may be running or stopped. The output file
appears only when complete. The backup fails if a configured file is missing or unreadable.

The backup contains a consistent snapshot of the ledger, encrypted access details, pending
responses and evidence. It also contains the configuration and the files it names: genesis,
certificates, HTTPS key, CRLs, encrypted keyring, rules, catalogue, built-in source records,
database URL, consent notices, and the public keys of systems and operators.

Anyone who can decrypt it can read the access details, built-in source records, HTTPS key and
database password. Replace the last two if a backup leaks.

It excludes the keyring passphrase, which keeps the SM2 keys protected, and the Raft log and
votes, because voting from an old copy could lose entries. It also excludes source data (including
tables.dir), sessions and logs. If an agent holds the keys (keyring: unix:…), back up its keyring
separately.

By default the backup is encrypted to the department's encryption key, so keep a copy of the
keyring outside the backup. With --to, only the given keys can decrypt it.`,
		Example: `  xinqiao backup --config /etc/xinqiao/node.yaml --out /backup/minzheng-$(date +%F).xqb
  xinqiao backup --config node.yaml --to offline.pem --out - | ssh vault 'cat > minzheng.xqb'`,
		Args: usageArgs(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if out == "-" && forScript(cmd) {
				return usageError(cmd,
					errors.New("-o json requires --out FILE, because the backup would also go to standard output"))
			}
			cfg, err := loadNode(path)
			if err != nil {
				return err
			}
			var req admin.BackupRequest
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
			var saved admin.Saved
			err = produce(cmd, out, 0o600, func(w io.Writer) error {
				saved, err = backUp(cmd.Context(), cfg, req, w)
				return err
			})
			if err != nil {
				return withHint(err, []hinted{
					{node.ErrRuns, exitFailed, "the node is starting or stopping: try again in a minute"},
					{node.ErrNoLedger, exitFailed, "start the node and wait until it is ready"},
				})
			}
			notef(cmd,
				"%s backed up: %d entries until %s, %d of them under a cosigned checkpoint\n",
				saved.Department, saved.Entries,
				localTimestamp(saved.Until), saved.Cosigned)
			return done(cmd, saved)
		},
	}
	cmd.Flags().StringVar(&path, "config", "", "node configuration file")
	cmd.Flags().StringVar(&out, "out", "", "output file, or - for standard output")
	cmd.Flags().StringArrayVar(&to, "to", nil,
		"recipient certificate or public key (PEM), instead of the department's key; repeatable")
	offerOutput(cmd)
	mustRequire(cmd, "config", "out")
	return cmd
}

// backUp asks the running node, or reads the directory of a stopped one.
func backUp(ctx context.Context, cfg node.Config, req admin.BackupRequest, w io.Writer) (saved admin.Saved, err error) {
	saved, err = downloadFromNode(ctx, cfg, admin.Backup(), req, w)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED) {
		return node.Backup(ctx, cfg, req, w, stoppedNode())
	}
	return saved, err
}
