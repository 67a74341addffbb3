package operate

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/ledger"
)

// newRestoreCommand returns `xinqiao restore`: a node out of its backup.
func newRestoreCommand() *cobra.Command {
	var in, key string
	var req maintain.RestoreRequest
	var ring keystore.Flags
	var try bool
	cmd := cli.New(&cobra.Command{
		Use:   "restore --config FILE --in FILE",
		Short: "Restore a node from a backup",
		Long: `Restore a backup into an empty data directory. The configuration and the files it names are
restored if missing. Only a keyring or certificates that were replaced since are overwritten, from
--keyring and the ledger. Run this as the service user.

The backup must be complete and signed by the department. If genesis.json is lost too, get its
hash from the sharing authority or another member and pass --genesis-sm3. Every entry is
re-evaluated and checked against the cosigned checkpoint. --verify also checks every signature and
reads back the written data.

If another member's node is reachable, the command lists what is newer than the backup and lost.
After it starts, the node recovers access details and used legal bases from the other parties.

The restored node does not vote until it has caught up, or cosign until a peer has returned its
last cosignature. Restore one voter at a time. If no other node survives, see xinqiao manual operate/recovery.
After an interruption, the node cannot start until you rerun the restore.

--try tests the backup beside the data directory without affecting the node, which may be running.
It reports the time taken and the data missing from the backup, then removes the copy.`,
		Example: `  xinqiao restore --config /etc/xinqiao/node.yaml --in minzheng.xqb --verify && systemctl start xinqiao
  xinqiao restore --config /etc/xinqiao/node.yaml --in minzheng.xqb --private-key offline.key \
    --genesis-sm3 66c7f0f462eeedd9d1f2d46bdc10e4e24167c4875cf2f7a2297da02b8f4ba8e0
  xinqiao restore --config /etc/xinqiao/node.yaml --in minzheng.xqb --try`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := readBackupKeys(cmd, key, &ring, &req); err != nil {
				return err
			}
			from, err := os.Open(in)
			if err != nil {
				return err
			}
			defer from.Close()
			req.From = from
			options := localnode.Stopped(cmd.Context())
			options.Crash = localnode.Crash(cmd.Context())
			if try {
				return tryBackup(cmd, req, options)
			}
			done, err := maintain.Restore(cmd.Context(), req, options)
			printPlaced(cmd, done)
			if err != nil {
				return restoreError(err)
			}
			return printRestored(cmd, req.Config, done)
		},
	}, cli.OutputFlag)
	cli.RequiredString(cmd, &req.Config, "config", "node configuration file; restored from the backup if missing")
	cli.RequiredString(cmd, &in, "in", "backup file")
	cmd.Flags().StringVar(&req.GenesisSM3, "genesis-sm3", "",
		"confirmed SM3 hash of genesis.json; required if that file is lost")
	cmd.Flags().StringVar(&key, "private-key", "", "decrypt with this private key (PEM) instead of the configured keyring")
	cmd.Flags().StringVar(&ring.Keyring, "keyring", "", "decrypt with this keyring instead of the configured one")
	cmd.Flags().StringVar(&ring.PassphraseFile, "passphrase-file", "",
		"file with the keyring's passphrase (or XINQIAO_PASSPHRASE)")
	cmd.Flags().BoolVar(&req.Verify, "verify", false, "verify every signature and read back the written data")
	cmd.Flags().BoolVar(&try, "try", false, "test the restore without changing the node")
	cmd.MarkFlagsMutuallyExclusive("private-key", "keyring")
	return cmd
}

// tryBackup is a drill: what comes back, how long it takes, and what would be lost.
func tryBackup(cmd *cobra.Command, req maintain.RestoreRequest, o host.Options) error {
	cfg, err := cli.LoadNode(req.Config)
	if err != nil {
		return err
	}
	if req.Data, err = os.MkdirTemp(filepath.Dir(cfg.Data), "tried-"); os.IsPermission(err) {
		req.Data, err = os.MkdirTemp(cfg.Data, "tried-") // the service user cannot write to /var/lib
	}
	if err != nil {
		return err
	}
	defer os.RemoveAll(req.Data) // what is left of it holds nothing that a backup does not
	req.Verify = true
	began := time.Now()
	done, err := maintain.Restore(cmd.Context(), req, o)
	if err != nil {
		return restoreError(err)
	}
	printMissing(cmd, done)
	tried := triedBackup{Restored: done, Seconds: time.Since(began).Seconds()}
	if err := maintain.RecordRestoreTest(cfg, began); err != nil {
		cli.Notef(cmd, "warning: xinqiao assess will not show this test: %v\n", err)
	}
	now, err := cli.CallNode(cmd.Context(), cfg, admin.Snapshot(), admin.SnapshotQuery{})
	if err != nil {
		cli.Notef(cmd, "the node is not running, so the backup cannot be compared with its current state\n")
	} else {
		newer := now.Node.Size - min(now.Node.Size, done.Entries)
		tried.Newer = &newer
	}
	return cli.Show(cmd, tried, func(w io.Writer) { tried.print(cmd, w) })
}

// triedBackup is what a drill has shown.
type triedBackup struct {
	maintain.Restored
	Seconds float64 `json:"seconds"`         // that it took
	Newer   *uint64 `json:"newer,omitempty"` // entries that the running node has besides
}

func (t triedBackup) print(cmd *cobra.Command, w io.Writer) {
	cli.Printf(cmd, w, "%d entries until %s can be restored; all verified in %.2f s\n", t.Entries,
		cli.LocalTimestamp(t.Until), t.Seconds)
	if t.Newer != nil {
		cli.Printf(cmd, w,
			"%d entries are newer than the backup: they are fetched from other nodes, or lost if none remains\n",
			*t.Newer)
	}
	printLosses(cmd, w, t.Restored)
}

// readBackupKeys adds the keys that were named to req.
func readBackupKeys(cmd *cobra.Command, key string, ring *keystore.Flags, req *maintain.RestoreRequest) error {
	switch {
	case key != "":
		private, err := fileio.ReadPrivateKey(cmd, key)
		if err != nil {
			return err
		}
		req.Keys = []maintain.BackupKey{{Public: private.Public(), Unwrap: fileio.SoftKey{Key: private}.Unwrap}}
	case ring.Keyring != "":
		k, err := ring.OpenOrDial()
		if err != nil {
			return err
		}
		if req.Keys = maintain.BackupKeys(k); !ring.ByAgent() {
			req.Keyring, req.KeyringKeys = ring.Keyring, k.Keys()
		}
	}
	return nil
}

func restoreError(err error) error {
	const again = "use another backup, or copy this one again; the next restore replaces any partial data"
	return cli.Advise(err,
		cli.On(maintain.ErrHolds, cli.ExitFailed,
			"stop the node, move the directory's contents away without deleting them, and retry"),
		cli.On(maintain.ErrRestoring, cli.ExitFailed, "wait for the other process, or stop it"),
		cli.On(maintain.ErrBackupKey, cli.ExitFailed,
			"set --private-key or --keyring to the department's key at backup time, or to a key given with backup --to"),
		cli.On(host.ErrOlderKeys, cli.ExitFailed,
			"copy the current keyring and certificates to their configured paths and retry; "+
				"see xinqiao manual operate/backup"),
		cli.On(maintain.ErrBackupForeign, cli.ExitDenied, "use this node's own backup; nothing was written"),
		cli.On(maintain.ErrBackupGenesis, cli.ExitDenied,
			"get the hash of genesis.json from the sharing authority or a member and pass --genesis-sm3; nothing was written"),
		cli.On(maintain.ErrBackup, cli.ExitUnverified, again),
		cli.On(maintain.ErrDamaged, cli.ExitUnverified, again),
		cli.On(ledger.ErrNotCosigned, cli.ExitUnverified, again),
		cli.On(os.ErrNotExist, cli.ExitFailed,
			"backups never contain the passphrase; put it at the configured location and retry"))
}

// printPlaced lists what was done beside the data directory, also when the rest failed.
func printPlaced(cmd *cobra.Command, r maintain.Restored) {
	if len(r.Placed) > 0 {
		cli.Notef(cmd, "restored missing files: %s\n", strings.Join(r.Placed, ", "))
	}
	if len(r.Updated) > 0 {
		cli.Notef(cmd, "used newer versions from --keyring or the ledger: %s\n", strings.Join(r.Updated, ", "))
	}
	if len(r.Differs) > 0 {
		cli.Notef(cmd, "kept existing files that differ from the backup: %s\n", strings.Join(r.Differs, ", "))
	}
	printMissing(cmd, r)
	if len(r.MissingExports) > 0 {
		cli.Notef(cmd, "backups contain no source data; put back or export again these files, each .sm3 file last:\n")
		cli.Notef(cmd, "  %s\n", strings.Join(r.MissingExports, "\n  "))
		cli.Notef(cmd, "the node puts back a console upload that the backup has; upload a later one again\n")
	}
}

func printMissing(cmd *cobra.Command, r maintain.Restored) {
	if len(r.MissingFiles) > 0 {
		cli.Notef(cmd, "the node needs these files, which the backup lacks; provide them before you start it:\n")
		cli.Notef(cmd, "  %s\n", strings.Join(r.MissingFiles, "\n  "))
	}
	if len(r.MissingTrustFiles) > 0 {
		cli.Notef(cmd, "the backup lacks these files; the node starts without them, "+
			"and the sharing authority has them "+
			"(trust.json beside its genesis.json, web-ca.pem in its CA directory):\n")
		cli.Notef(cmd, "  %s\n", strings.Join(r.MissingTrustFiles, "\n  "))
	}
}

func printRestored(cmd *cobra.Command, config string, r maintain.Restored) error {
	err := cli.Show(cmd, r, func(w io.Writer) {
		cli.Printf(cmd, w, "%s restored as of %s: %d entries until %s\n", r.Department, cli.LocalTimestamp(r.At),
			r.Entries, cli.LocalTimestamp(r.Until))
		printLosses(cmd, w, r)
	})
	if !r.Proven {
		cli.Notef(cmd,
			"the backup has no cosigned checkpoint (the node was new or had crashed); "+
				"it will be checked against peers\n")
	}
	cli.Notef(cmd, "next: xinqiao serve --config %s; the node logs when it resumes voting\n", config)
	cli.Notef(cmd, "then: xinqiao hold list --config %s, for systems and licence items that stay off\n", config)
	if !r.Alone {
		cli.Notef(cmd, "the other nodes must be running: this backup does not record its position in the Raft log\n")
	}
	return err
}
