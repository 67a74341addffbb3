package govern

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/pki"
)

// csrFlags are the flags of `pki csr`.
type csrFlags struct {
	dept, keyring, out, passphraseFile string
	webKey                             string
	hosts                              []string
	licensed                           licensedFlags
}

func newPKICSR() *cobra.Command {
	var f csrFlags
	cmd := cli.New(&cobra.Command{
		Use:   "csr --dept D --keyring FILE --out DIR [--host H] [--web-key FILE]",
		Short: "Create a department's certificate signing requests",
		Long: `Write sign.csr and enc.csr (PKCS #10) for the department's keys, creating the keyring if needed.
Send both files to the CA over a tamper-proof channel. The private keys stay in the keyring.

With --web-key, also write web.pub, the public half of the host's HTTPS key. Keep the key itself
outside the directory that you send.

To reuse keys certified by a licensed CA, import them into the keyring and pass their certificates
here. Copies are written beside the requests.`,
		Example: "  xinqiao pki csr --dept minzheng --keyring minzheng/keys.xq --host 10.1.0.5 --out minzheng",
		RunE:    func(cmd *cobra.Command, _ []string) error { return pki.Advise(f.run(cmd)) },
	}, cli.OutputFlag)
	flags := cmd.Flags()
	cli.RequiredString(cmd, &f.dept, "dept", "department ID")
	cli.RequiredString(cmd, &f.keyring, "keyring",
		"department keyring (created if missing), or unix:PATH for a key agent")
	cli.RequiredString(cmd, &f.out, "out", "output directory, created if missing; existing files are replaced")
	flags.StringArrayVar(&f.hosts, "host", nil, "host name or IP address of the node; repeatable")
	flags.StringVar(&f.webKey, "web-key", "", "the host's HTTPS key, created if missing")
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
	sign, enc, err := keystore.NewestKeys(keys)
	if err != nil {
		return err
	}
	copies, err := f.licensed.copies(sign.Public(), enc.Public())
	if err != nil {
		return err
	}
	files, err := pki.NewRequests(f.dept, f.hosts, sign, enc)
	if err != nil {
		return err
	}
	files = append(files, copies...)
	webFingerprint, err := f.writeWebPublicKey()
	if err != nil {
		return err
	}
	if err := fileio.WriteFiles(f.out, files...); err != nil {
		return err
	}
	more := ""
	for _, h := range f.hosts {
		more += " --host " + h
	}
	if f.webKey != "" {
		more += " --web"
	}
	if len(copies) > 0 {
		more += " --licensed-ca ROOT.pem --licensed-sign " + pki.LicensedSignFile +
			" --licensed-enc " + pki.LicensedEncFile
	}
	if len(copies) > 2 {
		more += " --licensed-chain " + pki.LicensedChainFile
	}
	cli.Notef(cmd,
		"wrote %s and %s in %s\nnext, at the CA: xinqiao pki issue --ca DIR --dept %s --csr %s --csr %s%s --out DIR\n",
		pki.SignCSRFile, pki.EncCSRFile, f.out, f.dept, pki.SignCSRFile, pki.EncCSRFile, more)
	cli.Notef(cmd, "confirm these fingerprints with the CA to detect tampering:\n  signing    %s\n  encryption %s\n",
		cert.KeyFingerprint(sign.Public()), cert.KeyFingerprint(enc.Public()))
	written := []string{filepath.Join(f.out, pki.SignCSRFile), filepath.Join(f.out, pki.EncCSRFile)}
	if f.webKey != "" {
		cli.Notef(cmd, "  HTTPS      %s (send %s with the requests)\n", webFingerprint, pki.RequestWebKey)
		written = append(written, filepath.Join(f.out, pki.RequestWebKey))
	}
	return wrote(cmd, written...)
}

// writeWebPublicKey writes the public half of --web-key, if that is set.
func (f *csrFlags) writeWebPublicKey() (fingerprint string, err error) {
	if f.webKey == "" {
		return "", nil
	}
	public, err := pki.WebPublicKey(f.webKey)
	if err != nil {
		return "", err
	}
	if err := fileio.WriteFiles(f.out, fileio.PublicFile(pki.RequestWebKey, public)); err != nil {
		return "", err
	}
	return cert.WebKeyFingerprint(public)
}

// open opens the keyring or asks the agent that holds it, which makes nothing.
func (f *csrFlags) open(cmd *cobra.Command) (*keyring.Keyring, error) {
	if held := (&keystore.Flags{Keyring: f.keyring}); held.ByAgent() {
		return held.OpenOrDial()
	}
	passphrase, err := keystore.ReadPassphrase(f.passphraseFile, keystore.EnvPassphrase)
	if err != nil {
		return nil, err
	}
	defer clear(passphrase)
	return keystore.OpenOrCreate(cmd, f.keyring, passphrase)
}

// refusedHosts returns the names that a request asks for and the operator has not
// named.
func refusedHosts(csr cert.CSR, hosts []string) []string {
	return cli.Filter(csr.Hosts, func(h string) bool { return !slices.Contains(hosts, h) })
}

// shownCSR is how the CA's operator sees a request before it is granted.
func shownCSR(usage cert.Usage, csr cert.CSR) string {
	return fmt.Sprintf("%s request of %s, names %s, key %s", usage, csr.Dept, cli.Dash(strings.Join(csr.Hosts, ",")),
		cert.KeyFingerprint(csr.Key))
}
