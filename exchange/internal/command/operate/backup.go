package operate

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/backupdir"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
)

// backupFlags are the flags of `xinqiao backup`.
type backupFlags struct {
	config, out, dir string
	keep             int
	to               []string
}

// backupResult is what `xinqiao backup` prints as JSON.
type backupResult struct {
	admin.Saved
	File    string   `json:"file"`
	Deleted []string `json:"deleted,omitempty"` // older backups, by --keep
}

// newBackupCommand returns `xinqiao backup`: one file from which a node comes back.
func newBackupCommand() *cobra.Command {
	var f backupFlags
	cmd := cli.New(&cobra.Command{
		Use:   "backup --config FILE (--out FILE | --dir DIR [--keep N])",
		Short: "Back up a node to an encrypted file",
		Long: `Write an encrypted backup for xinqiao restore. The node may be running or stopped. The output file
appears only when complete. The backup fails if a configured file is missing or unreadable.

With --dir, the file is named DEPARTMENT-20060102T150405Z.xqb after the time in UTC. It is read back
and, unless --to is set, decrypted and its signature checked. Only then does --keep delete the
department's oldest files with such a name. xinqiao-backup.timer does this every night.

The backup contains a consistent snapshot of the ledger, encrypted access details, pending
responses and evidence. It also contains the configuration and the files it names: genesis,
certificates, HTTPS key, CRLs, encrypted keyring, rules, catalogue, built-in source records,
database URL, consent notices, and the public keys of systems and operators. If web-ca.pem and
trust.json are beside the configuration, it contains them too.

Anyone who can decrypt it can read the access details, built-in source records, HTTPS key and
database password. Replace the last two if a backup leaks.

It excludes the keyring passphrase, which keeps the SM2 keys protected, and the Raft log and
votes, because voting from an old copy could lose entries. It also excludes source data (including
tables.dir), sessions and logs. If an agent holds the keys (keyring: unix:…), back up its keyring
separately.

By default the backup is encrypted to the department's encryption key, so keep a copy of the
keyring outside the backup. With --to, only the given keys can decrypt it.`,
		Example: `  xinqiao backup --config /etc/xinqiao/node.yaml --dir /backup --keep 14
  xinqiao backup --config /etc/xinqiao/node.yaml --out /backup/minzheng.xqb
  xinqiao backup --config node.yaml --to offline.pem --out - | ssh vault 'cat > minzheng.xqb'`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := f.check(cmd); err != nil {
				return cli.UsageError(cmd, err)
			}
			return cli.Advise(f.run(cmd),
				cli.On(maintain.ErrRuns, cli.ExitFailed, "the node is starting or stopping: try again in a minute"),
				cli.On(maintain.ErrNoLedger, cli.ExitFailed, "start the node and wait until it is ready"),
				cli.On(syscall.ENOSPC, cli.ExitFailed,
					"free some space: older backups are deleted only after a successful one"))
		},
	}, cli.OutputFlag)
	cli.RequiredString(cmd, &f.config, "config", "node configuration file")
	cmd.Flags().StringVar(&f.out, "out", "", "output file, or - for standard output")
	cmd.Flags().StringVar(&f.dir, "dir", "", "directory for backups with dated names")
	cmd.Flags().IntVar(&f.keep, "keep", 0, "number of backups to keep in --dir (default: all)")
	cmd.Flags().StringArrayVar(&f.to, "to", nil,
		"recipient certificate or public key (PEM), instead of the department's key; repeatable")
	return cmd
}

func (f backupFlags) check(cmd *cobra.Command) error {
	switch {
	case (f.out == "") == (f.dir == ""):
		return errors.New("set either --out or --dir")
	case cmd.Flags().Changed("keep") && (f.dir == "" || f.keep < 1):
		return errors.New("--keep requires --dir and a number of at least 1")
	case f.out == "-" && cli.WantsJSON(cmd):
		return errors.New("-o json requires --out FILE, because the backup would also go to standard output")
	}
	return nil
}

func (f backupFlags) run(cmd *cobra.Command) error {
	cfg, err := cli.LoadNode(f.config)
	if err != nil {
		return err
	}
	req, err := f.request()
	if err != nil {
		return err
	}
	result, began := backupResult{File: f.out}, time.Now()
	write := func(w io.Writer) (err error) {
		result.Saved, err = backUp(cmd.Context(), cfg, req, w)
		return err
	}
	dir := backupdir.Dir{Path: f.dir, Department: cfg.Department}
	if f.dir == "" {
		err = fileio.WriteOutput(cmd, f.out, 0o600, write)
	} else {
		result.File, err = dir.Add(began, write, func(backup io.Reader) error {
			if len(req.To) > 0 {
				return nil // no key on this machine decrypts it
			}
			return maintain.VerifyBackup(cfg, backup, time.Now())
		})
	}
	if err != nil {
		return err
	}
	cli.Notef(cmd, "%s backed up: %d entries until %s, %d of them under a cosigned checkpoint\n",
		result.Department, result.Entries, cli.LocalTimestamp(result.Until), result.Cosigned)
	if f.dir != "" {
		cli.Notef(cmd, "wrote %s\n", result.File)
	}
	// A node with a full or read-only disk needs its backup most, so this is no failure.
	if err := maintain.RecordBackup(cfg, began); err != nil {
		cli.Notef(cmd, "warning: status and metrics will not show this backup: %v\n", err)
	}
	vault, _ := cli.CallNode(cmd.Context(), cfg, admin.CheckVault(), admin.None{}) // empty unless the node serves
	if vault.Faulty() {
		cli.Notef(cmd, "warning: the vault has faults, so no older backup is deleted: run xinqiao doctor\n")
	} else if f.keep > 0 {
		result.Deleted, err = dir.Prune(result.File, f.keep)
		for _, path := range result.Deleted {
			cli.Notef(cmd, "deleted %s\n", path)
		}
		if err != nil {
			return exchange.Errorf("delete older backups: %w", err)
		}
	}
	return cli.ShowJSON(cmd, result)
}

func (f backupFlags) request() (req admin.BackupRequest, err error) {
	if req.Config, err = fileio.ReadSmall(f.config); err != nil {
		return req, err
	}
	for _, name := range f.to {
		key, err := fileio.ReadSmall(name)
		if err != nil {
			return req, err
		}
		req.To = append(req.To, key)
	}
	return req, nil
}

// backUp asks the running node, or reads the directory of a stopped one.
func backUp(ctx context.Context, cfg host.Config, req admin.BackupRequest, w io.Writer) (admin.Saved, error) {
	saved, err := cli.Download(ctx, cfg, admin.Backup(), req, w)
	if nodeIsStopped(err) {
		return maintain.Backup(ctx, cfg, req, w, localnode.Stopped(ctx))
	}
	return saved, err
}

// nodeIsStopped reports whether an admin call failed because nothing listens on the node's socket.
func nodeIsStopped(err error) bool {
	return errors.Is(err, admin.ErrUnreachable) &&
		(errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED))
}
