// Package ownership keeps a node's files with its service user when root runs a command. The node could not open the
// files that root creates, and would fail at its next start.
package ownership

import (
	"errors"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/node/host"
)

// packagedUser is the service user that the packages create.
const packagedUser = "xinqiao"

// An account is a user and a group. The zero account is root's.
type account struct{ uid, gid int }

// Keep is called before a command runs, and the function that it returns afterwards. That gives the node's service
// user the files that the command has created in the node's directories. Root's earlier files stay root's.
func Keep(cmd *cobra.Command) (handOver func() error) {
	if os.Geteuid() != 0 {
		return func() error { return nil }
	}
	config := configOf(cmd)
	owner, known := serviceUser(config)
	if !known {
		return func() error { warnOfNewNode(cmd); return nil }
	}
	if owner.uid == 0 {
		return func() error { return nil }
	}
	since := time.Now().Add(-2 * time.Second) // some file systems round their times
	earlier := map[string]bool{}
	_ = eachOfRoot(cmd, config, owner, time.Now(), func(dir *os.Root, name string, _ fs.FileInfo) error {
		earlier[filepath.Join(dir.Name(), name)] = true
		return nil
	})
	return func() error {
		err := eachOfRoot(cmd, config, owner, since, func(dir *os.Root, name string, info fs.FileInfo) error {
			if earlier[filepath.Join(dir.Name(), name)] || info.ModTime().Before(since) {
				return nil
			}
			return dir.Lchown(name, owner.uid, owner.gid)
		})
		if err != nil {
			return exchange.Errorf("give the new files to the node's service user: %w", err)
		}
		return nil
	}
}

// configOf returns the configuration file of the node that a command works on, or "".
func configOf(cmd *cobra.Command) string {
	if path := cli.ConfigPath(cmd); path != "" {
		return path
	}
	candidates := []string{cli.Flag(cmd, "dir"), cli.Flag(cmd, "out")}
	for _, flag := range []string{"out", "keyring"} {
		if path := cli.Flag(cmd, flag); path != "" {
			candidates = append(candidates, filepath.Dir(path))
		}
	}
	for _, dir := range candidates {
		path := filepath.Join(dir, "node.yaml")
		if _, err := os.Stat(path); dir != "" && err == nil {
			return path
		}
	}
	return ""
}

// serviceUser returns who runs the node of a configuration file: only the owner of a keyring can use it, and only the
// node creates its ledger. Nothing shows that for a node that is new, or about to be restored on a new machine.
func serviceUser(config string) (owner account, known bool) {
	cfg, err := host.Load(config)
	if err != nil {
		return account{}, false
	}
	for _, path := range []string{strings.TrimPrefix(cfg.Keyring, "unix:"), host.LedgerFile(cfg)} {
		if info, err := os.Stat(path); err == nil {
			return ownerOf(info), true
		}
	}
	return account{}, false
}

// warnOfNewNode speaks up if root has created a node in the directory of the packages' service user. The files stay
// root's, because root's next command, such as join, could not open another user's keyring.
func warnOfNewNode(cmd *cobra.Command) {
	config := configOf(cmd)
	if owner, known := serviceUser(config); !known || owner.uid != 0 {
		return
	}
	dir, err := os.Stat(filepath.Dir(config))
	if err != nil {
		return
	}
	if packaged, err := user.Lookup(packagedUser); err == nil && packaged.Uid == strconv.Itoa(ownerOf(dir).uid) {
		cli.Notef(cmd, "warning: root owns the node's new files, so its service cannot open them. Before you start "+
			"it, run: chown -R xinqiao: /etc/xinqiao /var/lib/xinqiao\n")
	}
}

// A visitor gets a file by its name within dir, which no symbolic link can leave.
type visitor func(dir *os.Root, name string, info fs.FileInfo) error

// eachOfRoot visits root's files in the node's directories. The vault can have millions of files, so it is left out
// unless its directory has changed since the given time.
func eachOfRoot(cmd *cobra.Command, config string, owner account, since time.Time, visit visitor) (err error) {
	dirs := []string{filepath.Dir(config)}
	var vault fs.FileInfo
	if cfg, err := host.Load(config); err == nil {
		dirs = append(dirs, cfg.Data, cfg.Vault, cfg.Rules)
		vault, _ = os.Stat(cfg.Vault)
		if cfg.Runs() { // then only the node writes to the vault
			since = time.Now()
		}
	}
	if info, err := os.Stat(cli.Flag(cmd, "dir")); err == nil && ownerOf(info).uid == owner.uid {
		dirs = append(dirs, cli.Flag(cmd, "dir")) // such as the one for backups
	}
	for _, path := range slices.Compact(dirs) {
		dir, openErr := os.OpenRoot(path)
		if openErr != nil { // it does not exist yet
			continue
		}
		walkErr := fs.WalkDir(dir.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
			var info fs.FileInfo
			if err == nil {
				info, err = entry.Info()
			}
			switch {
			case err != nil: // the running node has removed it
				return nil
			case info.IsDir() && os.SameFile(info, vault) && info.ModTime().Before(since):
				return fs.SkipDir
			case ownerOf(info).uid == 0:
				return visit(dir, name, info)
			}
			return nil
		})
		err = errors.Join(err, walkErr, dir.Close())
	}
	return err
}
