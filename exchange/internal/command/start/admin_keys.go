package start

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
)

// adminKeys is a directory with the keyrings of a department's first administrators: ROLE.xq, and its generated
// passphrase in ROLE.passphrase.
type adminKeys string

func (d adminKeys) flags(role string) keystore.Flags {
	base := filepath.Join(string(d), role)
	return keystore.Flags{Keyring: base + ".xq", PassphraseFile: base + ".passphrase"}
}

// enrol creates the missing keyrings and returns the administrator list.
func (d adminKeys) enrol(cmd *cobra.Command) (list string, err error) {
	for _, role := range []string{"owner", "security", "audit"} {
		f := d.flags(role)
		if _, err := generatePassphrase(f.PassphraseFile, f.Keyring); err != nil {
			return "", err
		}
		passphrase, err := f.Passphrase()
		if err != nil {
			return "", err
		}
		keys, err := keystore.OpenOrCreate(cmd, f.Keyring, passphrase)
		if err != nil {
			return "", keystore.Advise(exchange.Errorf("%s: %w", f.Keyring, err))
		}
		list += keystore.EnrolmentLine(role+"-1", role, keys)
		keys.Close()
	}
	return list, nil
}

// signAll signs a node's rules, roster and any more bundles as the owner and the security administrator.
func (d adminKeys) signAll(ctx context.Context, run func(context.Context, string, ...string) ([]byte, error),
	config string, more ...string) error {
	for _, what := range append([]string{"policy", "roster"}, more...) {
		sign := func(role string) error {
			f := d.flags(role)
			args := []string{what, "sign", "--config", config, "--keyring", f.Keyring,
				"--passphrase-file", f.PassphraseFile}
			if what == "matter" { // the user has just named its file, which may have an earlier text
				args = append(args, "--bring-back")
			}
			_, err := run(ctx, "", args...)
			return err
		}
		// The owner is refused if the user has already signed with that key. The second signature then completes the
		// bundle, and signing again succeeds. Any other failure recurs.
		ownerErr := sign("owner")
		if err := sign("security"); err != nil {
			return cmp.Or(ownerErr, err)
		}
		if ownerErr == nil {
			continue
		}
		if err := sign("owner"); err != nil {
			return err
		}
	}
	return nil
}

// generatePassphrase writes a random passphrase for a keyring that is about to be created, unless either file exists.
func generatePassphrase(path, keyringPath string) (created bool, err error) {
	for _, name := range []string{path, keyringPath} {
		if _, err := os.Lstat(name); !errors.Is(err, fs.ErrNotExist) {
			return false, err
		}
	}
	return true, fileio.WriteFile(path, 0o600, []byte(rand.Text()+"\n"))
}
