package govern

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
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

// issueFlags are the flags of `pki issue`, and of `pki renew`.
type issueFlags struct {
	ca, dept, keyring, out           string
	hosts, csr                       []string
	days                             int
	licensed                         licensedFlags
	web                              bool
	webKey                           []byte // set by readWebKey
	passphraseFile, caPassphraseFile string
}

func newPKIIssue() *cobra.Command {
	var f issueFlags
	return cli.New(&cobra.Command{
		Use:   "issue --ca DIR --out DIR [--dept D (--csr FILE --csr FILE | --csr DIR | --keyring FILE)] [--web --host H]",
		Short: "Issue department certificates or an HTTPS certificate",
		Long: `Issue signing and encryption certificates for the two requests from xinqiao pki csr. Approve every
requested host name with --host. With --licensed-ca, the keys must already be certified for the
department by that CA. In a small deployment, --keyring can replace the requests; the keyring is
created if needed.

--web issues a P-256 certificate for the node's HTTPS addresses, alone or in addition. It certifies
web.pub, which xinqiao init and xinqiao pki csr --web-key write. That file must be beside the
requests or, without --csr, in --out.`,
		Example: `  xinqiao pki issue --ca issuing --dept minzheng --csr from-minzheng --host 10.1.0.5 --web --out minzheng
  xinqiao pki issue --ca issuing --dept minzheng --csr sign.csr --csr enc.csr --host 10.1.0.5 --out minzheng
  xinqiao pki issue --ca ca --dept minzheng --keyring minzheng/keys.xq --out minzheng --host 10.1.0.5
  xinqiao pki issue --ca ca --dept minzheng --web --host node.minzheng.example --out minzheng`,
		RunE: func(cmd *cobra.Command, _ []string) error { return pki.Advise(f.run(cmd, cli.Now(cmd))) },
	}, f.define)
}

// define declares the flags that issuing and renewing have in common.
func (f *issueFlags) define(cmd *cobra.Command) {
	flags := cmd.Flags()
	cli.RequiredString(cmd, &f.ca, "ca", "CA directory")
	cli.RequiredString(cmd, &f.out, "out", "output directory, created if missing; existing files are replaced")
	flags.StringVar(&f.dept, "dept", "", "department ID")
	flags.StringArrayVar(&f.csr, "csr", nil,
		"directory with both requests, or each request file in turn (signing first)")
	flags.StringVar(&f.keyring, "keyring", "", "the department's keyring, instead of requests")
	flags.StringArrayVar(&f.hosts, "host", nil, "host name or IP address of the node; repeatable")
	flags.BoolVar(&f.web, "web", false, "issue a P-256 HTTPS certificate for the public key in web.pub")
	f.licensed.define(cmd, true)
	flags.IntVar(&f.days, "days", pki.Days, "days until the certificates expire")
	flags.StringVar(&f.passphraseFile, "passphrase-file", "", "file with the passphrase of the department's keyring")
	flags.StringVar(&f.caPassphraseFile, "ca-passphrase-file", "",
		"file with the CA keyring's passphrase, if different")
	cli.OutputFlag(cmd)
}

func (f *issueFlags) run(cmd *cobra.Command, now time.Time) error {
	if f.web && len(f.hosts) == 0 {
		return cli.Usagef(cmd, "--web requires at least one --host")
	}
	if f.web && f.keyring == "" && len(f.csr) == 0 {
		return f.issueWebOnly(cmd, now)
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
	cli.Notef(cmd, "issued %s and %s in %s for %s; older certificates stay valid until the ledger withdraws them\n",
		pki.SignFile, pki.EncFile, f.out, f.dept)
	return wrote(cmd, f.written()...)
}

// written lists the certificates that issue writes.
func (f *issueFlags) written() []string {
	files := []string{filepath.Join(f.out, pki.SignFile), filepath.Join(f.out, pki.EncFile)}
	if f.web {
		files = append(files, filepath.Join(f.out, pki.WebFile))
	}
	return files
}

func (f *issueFlags) checkDept(cmd *cobra.Command) error {
	if !exchange.Dept(f.dept).Valid() {
		return cli.Usagef(cmd,
			"--dept %q is not a department ID: want 2 to 32 of a-z, 0-9 and -, starting with a letter", f.dept)
	}
	return nil
}

func (f *issueFlags) checkDays(cmd *cobra.Command) error {
	if f.days < 1 || f.days > 3660 {
		return cli.Usagef(cmd, "--days must be 1 to 3660")
	}
	return nil
}

// check holds the flags of certificates for a department. A directory of requests stands
// for the two in it.
func (f *issueFlags) check(cmd *cobra.Command) error {
	if len(f.csr) == 1 {
		if info, err := os.Stat(f.csr[0]); err == nil && info.IsDir() {
			f.csr = []string{filepath.Join(f.csr[0], pki.SignCSRFile), filepath.Join(f.csr[0], pki.EncCSRFile)}
		}
	}
	switch {
	case f.dept == "" || (f.keyring == "") == (len(f.csr) == 0):
		return cli.Usagef(cmd, "--dept and either --csr or --keyring are required")
	case len(f.csr) != 0 && len(f.csr) != 2:
		return cli.Usagef(cmd, "give --csr once for a directory, or twice for the signing and encryption requests")
	}
	if err := f.checkDept(cmd); err != nil {
		return err
	}
	if err := f.licensed.check(cmd, true); err != nil {
		return err
	}
	if err := f.checkDays(cmd); err != nil {
		return err
	}
	return f.readWebKey(cmd)
}

// open opens the CA, and then the department's keyring if it is at hand: a CA that
// does not open leaves no new keyring behind. The caller closes the CA.
func (f *issueFlags) open(cmd *cobra.Command, now time.Time) (*ca.Store, *keyring.Keyring, error) {
	if f.keyring == "" {
		o, err := openCA(cmd, f.ca, f.caPassphraseFile, nil, now)
		return o, nil, err
	}
	passphrase, err := keystore.ReadPassphrase(f.passphraseFile, keystore.EnvPassphrase)
	if err != nil {
		return nil, nil, err
	}
	o, err := openCA(cmd, f.ca, f.caPassphraseFile, passphrase, now)
	if err != nil {
		return nil, nil, err
	}
	keys, err := keystore.OpenOrCreate(cmd, f.keyring, passphrase)
	if err != nil {
		o.Close()
		return nil, nil, err
	}
	return o, keys, nil
}

// issue checks the requests, then issues and writes a department's certificates.
func (f *issueFlags) issue(cmd *cobra.Command, o *ca.Store, keys *keyring.Keyring, now time.Time) error {
	g, err := f.requests(cmd, keys)
	if err == nil {
		g.Licensed, err = f.licensed.verify(cmd, g, now)
	}
	if err != nil {
		return err
	}
	if err := writeCertificates(o, g, f.out, now); err != nil {
		return err
	}
	return f.issueWeb(cmd, o, now)
}

func (f *issueFlags) requests(cmd *cobra.Command, keys *keyring.Keyring) (ca.PairRequest, error) {
	request := func(usage cert.Usage, key gm.PublicKey) cert.Request {
		return cert.Request{Dept: f.dept, Usage: usage, Key: key, Hosts: f.hosts, Lifetime: days(f.days)}
	}
	if keys != nil {
		sign, enc, err := keystore.NewestKeys(keys)
		if err != nil {
			return ca.PairRequest{}, err
		}
		return ca.PairRequest{Sign: request(cert.Signing, sign.Public()), Enc: request(cert.Encryption, enc.Public())},
			nil
	}
	sign, enc, err := pki.PairCSR(f.csr)
	if err != nil {
		return ca.PairRequest{}, err
	}
	if err := errors.Join(f.accept(cmd, cert.Signing, sign), f.accept(cmd, cert.Encryption, enc)); err != nil {
		return ca.PairRequest{}, cli.Exit(cli.ExitDenied, err)
	}
	return ca.PairRequest{Sign: request(cert.Signing, sign.Key), Enc: request(cert.Encryption, enc.Key)}, nil
}

// accept shows a request to the CA's operator and holds it to what he asked for.
func (f *issueFlags) accept(cmd *cobra.Command, usage cert.Usage, csr cert.CSR) error {
	fmt.Fprintln(cmd.ErrOrStderr(), shownCSR(usage, csr))
	if csr.Dept != f.dept {
		return exchange.Errorf("the %s request is for %s, not %s", usage, csr.Dept, f.dept)
	}
	if refused := refusedHosts(csr, f.hosts); len(refused) > 0 {
		return unapprovedHosts(usage, refused)
	}
	return nil
}

func unapprovedHosts(usage cert.Usage, refused []string) error {
	return cli.Hintf(exchange.Errorf("the %s request contains unapproved host names: %s", usage,
		strings.Join(refused, ", ")),
		"if these names belong to the department's node, approve them: --host %s", strings.Join(refused, " --host "))
}

// writeCertificates issues a department's certificates and writes them to the directory out.
func writeCertificates(o *ca.Store, g ca.PairRequest, out string, now time.Time) error {
	chains, err := o.IssuePair(g, now)
	if err != nil {
		return err
	}
	err = fileio.WriteFiles(out, fileio.PublicFile(pki.SignFile, cert.EncodePEM(chains[cert.Signing])),
		fileio.PublicFile(pki.EncFile, cert.EncodePEM(chains[cert.Encryption])),
		fileio.PublicFile(ca.RootFile, cert.EncodePEM(o.Root().DER())))
	if err != nil {
		return exchange.Errorf("write the registered certificates to %s: %w; fix this and issue them again", out, err)
	}
	return nil
}

// openCA opens a CA with its own passphrase, from file or the environment. Without one it uses passphrase, that of the
// command's other keyring, unless that is nil. The caller closes the CA.
func openCA(cmd *cobra.Command, dir, file string, passphrase []byte, now time.Time) (_ *ca.Store, err error) {
	if passphrase == nil || file != "" || os.Getenv(keystore.EnvCAPassphrase) != "" {
		passphrase, err = keystore.ReadPassphrase(file, keystore.EnvCAPassphrase, keystore.EnvPassphrase)
	}
	if err != nil {
		return nil, err
	}
	return ca.Open(dir, passphrase, cmd.ErrOrStderr(), now)
}

func newPKIRenew() *cobra.Command {
	var f issueFlags
	var early bool
	cmd := cli.New(&cobra.Command{
		Use:   "renew --ca DIR --dept D (--csr FILE --csr FILE | --keyring FILE) --out DIR",
		Short: "Renew a department's certificates",
		Long: `Issue certificates that are valid from now, for the same or new keys. The old certificates remain
valid until they expire. Host names are kept unless --host is given. Renewal in the first half of
the validity period requires --early.`,
		Example: "  xinqiao pki renew --ca issuing --dept minzheng --csr sign.csr --csr enc.csr --out minzheng",
		RunE:    func(cmd *cobra.Command, _ []string) error { return pki.Advise(f.renew(cmd, early, cli.Now(cmd))) },
	}, f.define)
	cmd.Flags().BoolVar(&early, "early", false, "allow renewal in the first half of the validity period")
	return cmd
}

func (f *issueFlags) renew(cmd *cobra.Command, early bool, now time.Time) error {
	if err := f.check(cmd); err != nil {
		return err
	}
	o, keys, err := f.open(cmd, now)
	if err != nil {
		return err
	}
	defer o.Close()
	current := o.Registry.Current(f.dept, now)
	if len(current) == 0 {
		return cli.Hint(exchange.Errorf("this CA has no valid certificates of %s to renew", f.dept),
			"issue new ones with xinqiao pki issue")
	}
	if last := current[0]; !early && last.Until.Sub(now) > last.Until.Sub(last.From)/2 {
		return cli.Exit(cli.ExitDenied,
			cli.Hint(exchange.Errorf("certificate %s of %s is valid until %s: more than half of its validity remains",
				last.Serial, f.dept, cli.LocalTime(last.Until)),
				"use --early to renew anyway"))
	}
	if len(f.hosts) == 0 {
		f.hosts = current[0].Hosts
	}
	if f.web && len(f.hosts) == 0 {
		return cli.Usagef(cmd, "--web requires at least one --host")
	}
	if err := f.issue(cmd, o, keys, now); err != nil {
		return err
	}
	f.printOverlap(cmd, current)
	return wrote(cmd, f.written()...)
}

// printOverlap says how long the old certificates hold and what has to happen by then.
func (f *issueFlags) printOverlap(cmd *cobra.Command, old []cert.Entry) {
	cli.Notef(cmd, "renewed: %s and %s in %s are valid from now\n", pki.SignFile, pki.EncFile, f.out)
	end := old[0].Until
	for _, e := range old {
		if e.Until.Before(end) {
			end = e.Until
		}
		cli.Notef(cmd, "old %s certificate %s is valid until %s\n", e.Usage, e.Serial, cli.LocalTime(e.Until))
	}
	cli.Notef(cmd, "before %s:\n"+
		"  1. %s replaces the old files and runs `xinqiao renew --config FILE`; no restart is needed\n"+
		"  2. if a key was lost or replaced, revoke it: xinqiao pki revoke --ca %s --serial S --reason superseded\n",
		cli.LocalTime(end), f.dept, f.ca)
}
