package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/ca"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
)

// issueFlags are the flags of `pki issue`, and of `pki renew`.
type issueFlags struct {
	ca, dept, keyring, out           string
	hosts, csr                       []string
	days                             int
	licensed                         licensedFlags
	web                              bool
	passphraseFile, caPassphraseFile string
}

func newPKIIssue() *cobra.Command {
	var f issueFlags
	cmd := newCommand(&cobra.Command{
		Use:   "issue --ca DIR --out DIR [--dept D (--csr FILE --csr FILE | --csr DIR | --keyring FILE)] [--web --host H]",
		Short: "Issue department certificates or an HTTPS certificate",
		Long: `Issue signing and encryption certificates for the two requests from xinqiao pki csr. Approve every
requested host name with --host. With --licensed-ca, the keys must already be certified for the
department by that CA. In a small deployment, --keyring can replace the requests; the keyring is
created if needed.

--web issues a P-256 certificate and key for the node's HTTPS addresses, alone or in addition.`,
		Example: `  xinqiao pki issue --ca issuing --dept minzheng --csr from-minzheng --host 10.1.0.5 --web --out minzheng
  xinqiao pki issue --ca issuing --dept minzheng --csr sign.csr --csr enc.csr --host 10.1.0.5 --out minzheng
  xinqiao pki issue --ca ca --dept minzheng --keyring minzheng/keys.xq --out minzheng --host 10.1.0.5
  xinqiao pki issue --ca ca --web --host node.minzheng.example --out minzheng`,
		RunE: func(cmd *cobra.Command, _ []string) error { return pkiError(f.run(cmd, timeNow(cmd))) },
	}, f.define)
	cmd.Flags().BoolVar(&f.web, "web", false, "issue a P-256 HTTPS certificate, alone or in addition")
	return cmd
}

// define declares the flags that issuing and renewing have in common.
func (f *issueFlags) define(cmd *cobra.Command) {
	flags := cmd.Flags()
	requiredString(cmd, &f.ca, "ca", "CA directory")
	requiredString(cmd, &f.out, "out", "output directory, created if missing; existing files are replaced")
	flags.StringVar(&f.dept, "dept", "", "department ID")
	flags.StringArrayVar(&f.csr, "csr", nil,
		"directory with both requests, or each request file in turn (signing first)")
	flags.StringVar(&f.keyring, "keyring", "", "the department's keyring, instead of requests")
	flags.StringArrayVar(&f.hosts, "host", nil, "host name or IP address of the node; repeatable")
	f.licensed.define(cmd, true)
	flags.IntVar(&f.days, "days", pkiDays, "days until the certificates expire")
	flags.StringVar(&f.passphraseFile, "passphrase-file", "", "file with the passphrase of the department's keyring")
	flags.StringVar(&f.caPassphraseFile, "ca-passphrase-file", "",
		"file with the CA keyring's passphrase, if different")
	offerOutput(cmd)
}

func (f *issueFlags) run(cmd *cobra.Command, now time.Time) error {
	if f.web && len(f.hosts) == 0 {
		return usageError(cmd, errors.New("--web requires at least one --host"))
	}
	if f.web && f.dept == "" && f.keyring == "" && len(f.csr) == 0 {
		if err := f.checkDays(cmd); err != nil {
			return err
		}
		if err := f.issueWeb(cmd, now); err != nil {
			return err
		}
		return wrote(cmd, filepath.Join(f.out, pkiWeb))
	}
	if err := f.check(cmd); err != nil {
		return err
	}
	o, keys, err := f.open(cmd, now)
	if err != nil {
		return err
	}
	defer o.Close()
	if err := f.issue(cmd, o, keys, now); err != nil {
		return err
	}
	notef(cmd, "issued %s and %s in %s for %s; older certificates stay valid until the ledger withdraws them\n",
		pkiSign, pkiEnc, f.out, f.dept)
	files := []string{filepath.Join(f.out, pkiSign), filepath.Join(f.out, pkiEnc)}
	if f.web {
		if err := f.issueWeb(cmd, now); err != nil {
			return err
		}
		files = append(files, filepath.Join(f.out, pkiWeb))
	}
	return wrote(cmd, files...)
}

func (f *issueFlags) checkDays(cmd *cobra.Command) error {
	if f.days < 1 || f.days > 3660 {
		return usageError(cmd, errors.New("--days must be 1 to 3660"))
	}
	return nil
}

// check holds the flags of certificates for a department. A directory of requests stands
// for the two in it.
func (f *issueFlags) check(cmd *cobra.Command) error {
	if len(f.csr) == 1 {
		if info, err := os.Stat(f.csr[0]); err == nil && info.IsDir() {
			f.csr = []string{filepath.Join(f.csr[0], pkiSignCSR), filepath.Join(f.csr[0], pkiEncCSR)}
		}
	}
	switch {
	case f.dept == "" || (f.keyring == "") == (len(f.csr) == 0):
		return usageError(cmd, errors.New("--dept and either --csr or --keyring are required"))
	case len(f.csr) != 0 && len(f.csr) != 2:
		return usageError(cmd,
			errors.New("give --csr once for a directory, or twice for the signing and encryption requests"))
	}
	if !exchange.Dept(f.dept).Valid() {
		return usageError(cmd,
			fmt.Errorf("--dept %q is not a department ID: want 2 to 32 of a-z, 0-9 and -, starting with a letter",
				f.dept))
	}
	if err := f.licensed.check(cmd, true); err != nil {
		return err
	}
	return f.checkDays(cmd)
}

func (f *issueFlags) issueWeb(cmd *cobra.Command, now time.Time) error {
	caCert, err := os.ReadFile(filepath.Join(f.ca, pkiWebCA))
	if err != nil {
		return err
	}
	caKey, err := os.ReadFile(filepath.Join(f.ca, pkiWebCAKey))
	if err != nil {
		return err
	}
	webCert, webKey, err := cert.IssueWeb(caCert, caKey, f.hosts, now, days(f.days))
	if err != nil {
		return err
	}
	if err := writeFiles(f.out, privateFile(pkiWebKey, webKey), publicFile(pkiWeb, webCert)); err != nil {
		return err
	}
	notef(cmd, "issued %s; clients must trust %s\n", filepath.Join(f.out, pkiWeb),
		filepath.Join(f.ca, pkiWebCA))
	return nil
}

// open opens the CA, and then the department's keyring if it is at hand: a CA that
// does not open leaves no new keyring behind. The caller closes the CA.
func (f *issueFlags) open(cmd *cobra.Command, now time.Time) (*ca.Store, *keyring.Keyring, error) {
	if f.keyring == "" {
		passphrase, err := readPassphrase(f.caPassphraseFile, envCAPassphrase, envPassphrase)
		if err != nil {
			return nil, nil, err
		}
		o, err := ca.Open(f.ca, passphrase, cmd.ErrOrStderr(), now)
		return o, nil, err
	}
	passphrase, err := readPassphrase(f.passphraseFile, envPassphrase)
	if err != nil {
		return nil, nil, err
	}
	above, err := caPassphrase(f.caPassphraseFile, passphrase)
	if err != nil {
		return nil, nil, err
	}
	o, err := ca.Open(f.ca, above, cmd.ErrOrStderr(), now)
	if err != nil {
		return nil, nil, err
	}
	keys, err := openKeyring(cmd, f.keyring, passphrase)
	if err != nil {
		o.Close()
		return nil, nil, err
	}
	return o, keys, nil
}

// issue checks the requests, then issues and writes a department's two certificates.
func (f *issueFlags) issue(cmd *cobra.Command, o *ca.Store, keys *keyring.Keyring, now time.Time) error {
	g, err := f.requests(cmd, keys)
	if err == nil {
		g.Licensed, err = f.licensed.verify(cmd, g, now)
	}
	if err != nil {
		return err
	}
	return writeCertificates(o, g, f.out, now)
}

func (f *issueFlags) requests(cmd *cobra.Command, keys *keyring.Keyring) (ca.PairRequest, error) {
	request := func(usage cert.Usage, key gm.PublicKey) cert.Request {
		return cert.Request{Dept: f.dept, Usage: usage, Key: key, Hosts: f.hosts, Lifetime: days(f.days)}
	}
	if keys != nil {
		sign, enc, err := newestKeys(keys)
		if err != nil {
			return ca.PairRequest{}, err
		}
		return ca.PairRequest{Sign: request(cert.Signing, sign.Public()), Enc: request(cert.Encryption, enc.Public())},
			nil
	}
	sign, enc, err := pairCSR(f.csr)
	if err != nil {
		return ca.PairRequest{}, err
	}
	if err := errors.Join(f.accept(cmd, cert.Signing, sign), f.accept(cmd, cert.Encryption, enc)); err != nil {
		return ca.PairRequest{}, exitError{exitDenied, err}
	}
	return ca.PairRequest{Sign: request(cert.Signing, sign.Key), Enc: request(cert.Encryption, enc.Key)}, nil
}

// accept shows a request to the CA's operator and holds it to what he asked for.
func (f *issueFlags) accept(cmd *cobra.Command, usage cert.Usage, csr cert.CSR) error {
	fmt.Fprintln(cmd.ErrOrStderr(), shownCSR(usage, csr))
	if csr.Dept != f.dept {
		return fmt.Errorf("the %s request is for %s, not %s", usage, csr.Dept, f.dept)
	}
	if refused := refusedHosts(csr, f.hosts); len(refused) > 0 {
		return unapprovedHosts(usage, refused)
	}
	return nil
}

func unapprovedHosts(usage cert.Usage, refused []string) error {
	return &hintError{fmt.Errorf("the %s request contains unapproved host names: %s", usage,
		strings.Join(refused, ", ")),
		"if these names belong to the department's node, approve them: --host " + strings.Join(refused, " --host ")}
}

// openKeyring opens a department's keyring, or makes it.
func openKeyring(cmd *cobra.Command, path string, passphrase []byte) (*keyring.Keyring, error) {
	keys, err := keyring.Open(path, passphrase, gm.Emmansun())
	if !errors.Is(err, fs.ErrNotExist) {
		return keys, err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	first := keyring.First{At: timeNow(cmd), Cost: keyringCost(cmd)}
	if keys, err = keyring.CreateFrom(path, passphrase, gm.Emmansun(), first); err != nil {
		return nil, err
	}
	notef(cmd, "created %s: back it up, because the keys cannot be recovered\n", path)
	return keys, nil
}
