package govern

import (
	"cmp"
	"errors"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
)

// readWebKey reads the public key that --web certifies. It is beside the requests or, without them, in --out.
func (f *issueFlags) readWebKey(cmd *cobra.Command) error {
	if !f.web {
		return nil
	}
	dir := f.out
	if len(f.csr) > 0 {
		dir = filepath.Dir(f.csr[0])
	}
	path := filepath.Join(dir, pki.RequestWebKey)
	key, err := fileio.ReadSmall(path)
	if errors.Is(err, fs.ErrNotExist) {
		return cli.Exit(cli.ExitUsage, cli.Hint(
			exchange.Errorf("--web needs %s, the public half of the host's HTTPS key: the CA creates no private keys",
				path),
			"the department writes it with xinqiao pki csr --web-key FILE; "+
				"a member can also use xinqiao renew --request"))
	}
	if err != nil {
		return err
	}
	fingerprint, err := cert.WebKeyFingerprint(key)
	if err != nil {
		return exchange.Errorf("%s: %w", path, err)
	}
	cli.Notef(cmd, "HTTPS key %s\n", fingerprint)
	f.webKey = key
	return nil
}

// issueWebOnly issues an HTTPS certificate without a department's other two.
func (f *issueFlags) issueWebOnly(cmd *cobra.Command, now time.Time) error {
	if f.dept != "" {
		if err := f.checkDept(cmd); err != nil {
			return err
		}
	}
	if err := f.checkDays(cmd); err != nil {
		return err
	}
	if err := f.readWebKey(cmd); err != nil {
		return err
	}
	store, err := openCA(cmd, f.ca, cmp.Or(f.caPassphraseFile, f.passphraseFile), nil, now)
	if err != nil {
		return err
	}
	defer store.Close()
	if err := f.issueWeb(cmd, store, now); err != nil {
		return err
	}
	return wrote(cmd, filepath.Join(f.out, pki.WebFile))
}

// issueWeb certifies the key from readWebKey, if --web is set.
func (f *issueFlags) issueWeb(cmd *cobra.Command, store *ca.Store, now time.Time) error {
	if !f.web {
		return nil
	}
	certificate, err := store.IssueWebFor(days(f.days), f.dept, f.webKey, f.hosts, now)
	if err != nil {
		return err
	}
	if err := fileio.WriteFiles(f.out, fileio.PublicFile(pki.WebFile, certificate)); err != nil {
		return err
	}
	cli.Notef(cmd, "issued %s; clients must trust %s\n", filepath.Join(f.out, pki.WebFile),
		filepath.Join(f.ca, pki.WebCAFile))
	return nil
}
