package govern

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/pki"
)

const (
	pkiRootYears    = 20
	pkiIssuingYears = 5
)

// initFlags are the flags of `pki init`.
type initFlags struct {
	dir, name, under, replaces       string
	passphraseFile, caPassphraseFile string
	cost                             keyring.Cost
}

func newPKIInit() *cobra.Command {
	var f initFlags
	cmd := cli.New(&cobra.Command{
		Use:   "init --dir DIR --name NAME [--under ROOT | --replaces ROOT]",
		Short: "Create a root CA or an issuing CA",
		Long: `Create a root certificate and keyring in a new directory. With --under, create an issuing CA
certified by that root instead. Then take the root offline; it is needed only to create or revoke
issuing CAs. Each directory also gets a web CA.

With --replaces, create the next root, certified by the present one, which may have expired. It takes
effect with xinqiao authority renew. root.pem stays the first root, which verifies all later ones.`,
		Example: `  xinqiao pki init --dir root --name '信桥根 2026' --passphrase-file root.pass
  xinqiao pki init --under root --dir issuing --name '信桥签发 2026' --passphrase-file issuing.pass --ca-passphrase-file root.pass`,
		RunE: func(cmd *cobra.Command, _ []string) error { return pki.Advise(f.run(cmd, cli.Now(cmd))) },
	}, cli.OutputFlag)
	flags := cmd.Flags()
	cli.RequiredString(cmd, &f.dir, "dir", "directory of the new CA, created if missing")
	cli.RequiredString(cmd, &f.name, "name", "subject name of the new CA")
	flags.StringVar(&f.under, "under", "", "create an issuing CA under the root in this directory")
	flags.StringVar(&f.replaces, "replaces", "", "create the successor of the root in this directory")
	flags.StringVar(&f.passphraseFile, "passphrase-file", "", "file with the passphrase of the new CA's keyring")
	flags.StringVar(&f.caPassphraseFile, "ca-passphrase-file", "",
		"with --under or --replaces: file with the root keyring's passphrase, if different")
	cmd.MarkFlagsMutuallyExclusive("under", "replaces")
	return cmd
}

func (f *initFlags) run(cmd *cobra.Command, now time.Time) error {
	f.cost = keystore.Cost(cmd)
	if f.under != "" || f.replaces != "" {
		return f.initIssuing(cmd, now)
	}
	if f.caPassphraseFile != "" {
		return cli.Usagef(cmd, "--ca-passphrase-file requires --under")
	}
	passphrase, err := keystore.ReadPassphrase(f.passphraseFile, keystore.EnvCAPassphrase, keystore.EnvPassphrase)
	if err != nil {
		return err
	}
	if err := f.initRoot(passphrase, now); err != nil {
		return err
	}
	cli.Notef(cmd, "created %s: give %s to every department and keep the other files private\n"+
		"next: xinqiao pki init --under %s --dir DIR --name NAME, and take %s offline;\n"+
		"or, in a small exchange, issue with the root: xinqiao pki issue --ca %s --dept NAME --keyring FILE --out DIR\n",
		f.dir, ca.RootFile, f.dir, f.dir, f.dir)
	return wrote(cmd, filepath.Join(f.dir, ca.RootFile), filepath.Join(f.dir, pki.WebCAFile))
}

// create makes the new CA's directory, and its keyring last of all: if the web CA
// cannot be made, no keyring is left behind.
func (f *initFlags) create(passphrase []byte, now time.Time) (*keyring.Keyring, []fileio.File, error) {
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return nil, nil, err
	}
	webCert, webKey, err := cert.NewWebCA(f.name, now, years(now, pkiRootYears))
	if err != nil {
		return nil, nil, err
	}
	first := keyring.First{At: now, Cost: f.cost}
	keys, err := keyring.CreateFrom(filepath.Join(f.dir, ca.KeyringFile), passphrase, gm.Emmansun(), first)
	if err != nil {
		return nil, nil, err
	}
	sealed, err := ca.SealWebKey(keys, webKey)
	if err != nil {
		return nil, nil, errors.Join(err, os.Remove(filepath.Join(f.dir, ca.KeyringFile)))
	}
	return keys, []fileio.File{fileio.PublicFile(ca.WebCAFile, webCert), fileio.PrivateFile(ca.WebCAKeyFile, sealed)},
		nil
}

func (f *initFlags) initRoot(passphrase []byte, now time.Time) error {
	keys, files, err := f.create(passphrase, now)
	if err != nil {
		return err
	}
	_, root, err := cert.NewCA(f.name, keys.TLSSigner(), now, years(now, pkiRootYears))
	if err != nil {
		return err
	}
	return fileio.WriteFiles(f.dir, append(files, fileio.PublicFile(ca.RootFile, cert.EncodePEM(root)))...)
}

func (f *initFlags) initIssuing(cmd *cobra.Command, now time.Time) (err error) {
	passphrase, err := keystore.ReadPassphrase(f.passphraseFile, keystore.EnvPassphrase)
	if err != nil {
		return err
	}
	root, err := openCA(cmd, cmp.Or(f.under, f.replaces), f.caPassphraseFile, passphrase, now)
	if err != nil {
		return err
	}
	defer root.Close()
	if f.under != "" && !root.IsRoot() {
		return exchange.Errorf("%w: %s is an issuing CA; --under requires the root", cert.ErrRequest, f.under)
	}
	keys, files, err := f.create(passphrase, now)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil { // a keyring that nothing certifies would stand in the way of the next try
			err = errors.Join(err, os.Remove(filepath.Join(f.dir, ca.KeyringFile)))
		}
	}()
	files = append(files, fileio.PublicFile(ca.RootFile, cert.EncodePEM(root.Root().DER())))
	if f.replaces != "" {
		return f.rollOver(cmd, root, keys.SignPublic(), files, now)
	}
	der, err := root.IssueCA(f.name, keys.SignPublic(), now, years(now, pkiIssuingYears))
	if err != nil {
		return err
	}
	record, err := cert.RecordOf(der, now)
	if err != nil {
		return err
	}
	if err := root.Registry.Append(record); err != nil {
		return err
	}
	files = append(files, fileio.PublicFile(ca.IssuingFile, cert.EncodePEM(der)))
	if err := fileio.WriteFiles(f.dir, files...); err != nil {
		return err
	}
	cli.Notef(cmd, "created %s, valid until %s: back up %s, then take it offline\n"+
		"next: xinqiao pki issue --ca %s --dept NAME --csr SIGN.csr --csr ENC.csr --out DIR\n",
		f.dir, cli.LocalTime(record.Until), f.under, f.dir)
	return wrote(cmd, filepath.Join(f.dir, ca.IssuingFile), filepath.Join(f.dir, pki.WebCAFile))
}

// rollOver certifies the next root's key, and writes its chain with the other files.
func (f *initFlags) rollOver(cmd *cobra.Command, root *ca.Store, key gm.PublicKey, files []fileio.File,
	now time.Time) error {
	der, err := root.Rollover(f.name, key, now, years(now, pkiRootYears))
	if err == nil {
		err = fileio.WriteFiles(f.dir, append(files, fileio.PublicFile(ca.IssuingFile, cert.EncodePEM(der)))...)
	}
	if err != nil {
		return err
	}
	cli.Notef(cmd,
		"created %s: back it up, issue the authority's certificates with it, and run xinqiao authority renew\n", f.dir)
	return wrote(cmd, filepath.Join(f.dir, ca.IssuingFile), filepath.Join(f.dir, pki.WebCAFile))
}

func years(now time.Time, n int) time.Duration { return now.AddDate(n, 0, 0).Sub(now) }
