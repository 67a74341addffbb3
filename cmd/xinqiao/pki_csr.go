package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
)

// csrFlags are the flags of `pki csr`.
type csrFlags struct {
	dept, keyring, out, passphraseFile string
	hosts                              []string
	licensed                           licensedFlags
}

func newPKICSR() *cobra.Command {
	var f csrFlags
	cmd := newCommand(&cobra.Command{
		Use:   "csr --dept D --keyring FILE --out DIR [--host H]",
		Short: "Create a department's certificate signing requests",
		Long: `Write sign.csr and enc.csr (PKCS #10) for the department's keys, creating the keyring if needed.
Send both files to the CA over a tamper-proof channel. The private keys stay in the keyring.

To reuse keys certified by a licensed CA, import them into the keyring and pass their certificates
here. Copies are written beside the requests.`,
		Example: "  xinqiao pki csr --dept minzheng --keyring minzheng/keys.xq --host 10.1.0.5 --out minzheng",
		RunE:    func(cmd *cobra.Command, _ []string) error { return pkiError(f.run(cmd)) },
	}, offerOutput)
	flags := cmd.Flags()
	requiredString(cmd, &f.dept, "dept", "department ID")
	requiredString(cmd, &f.keyring, "keyring", "department keyring (created if missing), or unix:PATH for a key agent")
	requiredString(cmd, &f.out, "out", "output directory, created if missing; existing files are replaced")
	flags.StringArrayVar(&f.hosts, "host", nil, "host name or IP address of the node; repeatable")
	flags.StringVar(&f.passphraseFile, "passphrase-file", "", "file with the keyring's passphrase")
	f.licensed.define(cmd, false)
	return cmd
}

func (f *csrFlags) run(cmd *cobra.Command) error {
	if err := f.licensed.check(cmd, false); err != nil {
		return err
	}
	keys, err := f.open(cmd)
	if err != nil {
		return err
	}
	defer keys.Close()
	sign, enc, err := newestKeys(keys)
	if err != nil {
		return err
	}
	copies, err := f.licensed.copies(sign.Public(), enc.Public())
	if err != nil {
		return err
	}
	files, err := newRequests(f.dept, f.hosts, sign, enc)
	if err != nil {
		return err
	}
	files = append(files, copies...)
	if err := writeFiles(f.out, files...); err != nil {
		return err
	}
	more := ""
	for _, h := range f.hosts {
		more += " --host " + h
	}
	if len(copies) > 0 {
		more += " --licensed-ca ROOT.pem --licensed-sign " + pkiLicensedSign + " --licensed-enc " + pkiLicensedEnc
	}
	if len(copies) > 2 {
		more += " --licensed-chain " + pkiLicensedChain
	}
	notef(cmd,
		"wrote %s and %s in %s\nnext, at the CA: xinqiao pki issue --ca DIR --dept %s --csr %s --csr %s%s --out DIR\n",
		pkiSignCSR, pkiEncCSR, f.out, f.dept, pkiSignCSR, pkiEncCSR, more)
	notef(cmd,
		"confirm these fingerprints with the CA to detect tampering:\n  signing    %s\n  encryption %s\n",
		cert.KeyFingerprint(sign.Public()), cert.KeyFingerprint(enc.Public()))
	return wrote(cmd, filepath.Join(f.out, pkiSignCSR), filepath.Join(f.out, pkiEncCSR))
}

// open opens the keyring or asks the agent that holds it, which makes nothing.
func (f *csrFlags) open(cmd *cobra.Command) (*keyring.Keyring, error) {
	if held := (&keyringFlags{keyring: f.keyring}); held.byAgent() {
		return held.openOrDial()
	}
	passphrase, err := readPassphrase(f.passphraseFile, envPassphrase)
	if err != nil {
		return nil, err
	}
	defer clear(passphrase)
	return openKeyring(cmd, f.keyring, passphrase)
}

func newRequests(dept string, hosts []string, sign *keyring.SignKey, enc *keyring.EncKey) ([]file, error) {
	signCSR, err := cert.NewCSR(dept, cert.Signing, hosts, sign.TLSSigner())
	if err != nil {
		return nil, err
	}
	encCSR, err := cert.NewCSR(dept, cert.Encryption, hosts, enc.RequestSigner())
	if errors.Is(err, keyring.ErrRefused) { // a device signs only with signing keys
		encCSR, err = cert.NewPairedCSR(dept, hosts, enc.Public(), sign.TLSSigner())
	}
	if err != nil {
		return nil, err
	}
	return []file{publicFile(pkiSignCSR, cert.EncodeCSR(signCSR)), publicFile(pkiEncCSR, cert.EncodeCSR(encCSR))}, nil
}

// newestKeys are those that were made last: the ones for which certificates are
// asked, at first and after a rotation.
func newestKeys(keys *keyring.Keyring) (*keyring.SignKey, *keyring.EncKey, error) {
	sign, okSign := keys.SignerOf(keys.SignKeys()[0])
	enc, okEnc := keys.DecrypterOf(keys.EncKeys()[0])
	if !okSign || !okEnc {
		return nil, nil, keyring.ErrNoKey // retired in this very moment
	}
	return sign, enc, nil
}

// readCSR reads one signing request.
func readCSR(path string) (cert.CSR, error) { return readPairedCSR(path, gm.PublicKey{}) }

// readPairedCSR also accepts a request for an encryption key that signKey has signed.
func readPairedCSR(path string, signKey gm.PublicKey) (cert.CSR, error) {
	var csr cert.CSR
	b, err := readSmall(path)
	if err != nil {
		return csr, err
	}
	der, err := cert.DecodeCSR(b)
	if err == nil {
		csr, err = cert.ParsePairedCSR(der, signKey)
	}
	if err != nil {
		return csr, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	return csr, nil
}

// pairCSR reads a department's two requests. A request that says which key it is
// for is taken at its word; of two that do not, the first is for the signing key.
func pairCSR(paths []string) (sign, enc cert.CSR, err error) {
	second, _ := readCSR(paths[1]) // its key may have signed the first; an error is reported below
	if sign, err = readPairedCSR(paths[0], second.Key); err != nil {
		return sign, enc, err
	}
	if enc, err = readPairedCSR(paths[1], sign.Key); err != nil {
		return sign, enc, err
	}
	if sign.Usage == cert.Encryption && enc.Usage != cert.Encryption || enc.Usage == cert.Signing && sign.Usage != cert.Signing {
		sign, enc = enc, sign
	}
	if sign.Usage == cert.Encryption || enc.Usage == cert.Signing {
		return sign, enc, fmt.Errorf("%w: both requests are for a %s key", cert.ErrRequest, sign.Usage)
	}
	return sign, enc, nil
}

// refusedHosts returns the names that a request asks for and the operator has not
// named.
func refusedHosts(csr cert.CSR, hosts []string) (refused []string) {
	for _, h := range csr.Hosts {
		if !slices.Contains(hosts, h) {
			refused = append(refused, h)
		}
	}
	return refused
}

// shownCSR is how the CA's operator sees a request before it is granted.
func shownCSR(usage cert.Usage, csr cert.CSR) string {
	return fmt.Sprintf("%s request of %s, names %s, key %s", usage, csr.Dept, dash(strings.Join(csr.Hosts, ",")), cert.KeyFingerprint(csr.Key))
}
