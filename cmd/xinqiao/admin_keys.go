package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"xinqiao/crypto/keyring"
	"xinqiao/policy/rule"
)

// adminKeys is a directory with the keyrings of a department's first administrators: ROLE.xq, and its generated
// passphrase in ROLE.passphrase.
type adminKeys string

func (d adminKeys) flags(role string) keyringFlags {
	base := filepath.Join(string(d), role)
	return keyringFlags{keyring: base + ".xq", passphraseFile: base + ".passphrase"}
}

// enrol creates the missing keyrings and returns the administrator list.
func (d adminKeys) enrol(cmd *cobra.Command) (list string, err error) {
	for _, role := range []string{"owner", "security", "audit"} {
		f := d.flags(role)
		if _, err := generatePassphrase(f.passphraseFile, f.keyring); err != nil {
			return "", err
		}
		passphrase, err := f.passphrase()
		if err != nil {
			return "", err
		}
		keys, err := openKeyring(cmd, f.keyring, passphrase)
		if err != nil {
			return "", keyringError(fmt.Errorf("%s: %w", f.keyring, err))
		}
		list += enrolmentLine(role+"-1", role, keys)
		keys.Close()
	}
	return list, nil
}

// signAll signs a node's rules and roster as the owner and the security administrator.
func (d adminKeys) signAll(ctx context.Context, config string) error {
	for _, role := range []string{"owner", "security"} {
		f := d.flags(role)
		for _, what := range []string{"policy", "roster"} {
			_, err := runCommand(ctx, "", what, "sign", "--config", config,
				"--keyring", f.keyring, "--passphrase-file", f.passphraseFile)
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func enrolmentLine(id, role string, keys *keyring.Keyring) string {
	return fmt.Sprintf("- {id: %s, role: %s, key: %q}\n", id, role, rule.AdminKey(keys.SignPublic()))
}

// generatePassphrase writes a random passphrase for a keyring that is about to be created, unless either file exists.
func generatePassphrase(path, keyringPath string) (created bool, err error) {
	for _, name := range []string{path, keyringPath} {
		if _, err := os.Lstat(name); !errors.Is(err, fs.ErrNotExist) {
			return false, err
		}
	}
	return true, writeWhole(path, 0o600, []byte(rand.Text()+"\n"))
}
