package govern

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/pki"
)

// pkiListDays is how long a revocation list is current unless --days says else.
const pkiListDays = 30

// revokeFlags are the flags of `pki revoke`.
type revokeFlags struct {
	ca, reason, passphraseFile string
	serials                    []string
	refresh                    bool
	days                       int
}

func newPKIRevoke() *cobra.Command {
	var f revokeFlags
	cmd := cli.New(&cobra.Command{
		Use:   "revoke --ca DIR (--serial S --reason R | --refresh)",
		Short: "Revoke certificates and write the revocation list",
		Long: `Record a revocation and write crl.pem, the CA's certificate revocation list (CRL). CRLs expire;
--refresh writes a new one without revoking anything. The ledger decides which certificates are
valid in the exchange. The CRL lets nodes reject a certificate before its withdrawal is recorded,
or while the ledger is unavailable.

Reasons: ` + cli.CommaList(cert.Reasons()) + `.`,
		Example: "  xinqiao pki revoke --ca issuing --serial 5f3a… --reason keyCompromise",
		RunE:    func(cmd *cobra.Command, _ []string) error { return pki.Advise(f.run(cmd, cli.Now(cmd))) },
	}, cli.OutputFlag)
	flags := cmd.Flags()
	cli.RequiredString(cmd, &f.ca, "ca", "CA directory")
	flags.StringArrayVar(&f.serials, "serial", nil, "certificate serial number, from pki list; repeatable")
	flags.StringVar(&f.reason, "reason", "", "revocation reason")
	flags.BoolVar(&f.refresh, "refresh", false, "write a new CRL without revoking anything")
	flags.IntVar(&f.days, "days", pkiListDays, "days until the next CRL is due")
	flags.StringVar(&f.passphraseFile, "passphrase-file", "", "file with the passphrase of the CA's keyring")
	return cmd
}

func (f *revokeFlags) run(cmd *cobra.Command, now time.Time) error {
	switch {
	case f.refresh == (len(f.serials) > 0) || f.refresh && f.reason != "":
		return cli.Usagef(cmd, "set either --serial and --reason, or --refresh")
	case !f.refresh && !slices.Contains(cert.Reasons(), cert.Reason(f.reason)):
		return cli.Usagef(cmd, "--reason must be one of %s", cli.CommaList(cert.Reasons()))
	case f.days < 1 || f.days > 366:
		return cli.Usagef(cmd, "--days must be 1 to 366")
	}
	o, err := openCA(cmd, f.ca, f.passphraseFile, nil, now)
	if err != nil {
		return err
	}
	defer o.Close()
	for i, s := range f.serials {
		f.serials[i] = strings.ToLower(s)
	}
	list, err := o.Revoke(f.serials, cert.Reason(f.reason), now, now.Add(days(f.days)))
	if err != nil {
		return err
	}
	f.printNextSteps(cmd, o, list)
	return wrote(cmd, filepath.Join(f.ca, ca.CRLFile))
}

// printNextSteps says what a revocation does not do by itself.
func (f *revokeFlags) printNextSteps(cmd *cobra.Command, o *ca.Store, list *cert.Revocations) {
	cli.Notef(cmd, "wrote %s: list %d, %d revoked, the next is due by %s\n",
		filepath.Join(f.ca, ca.CRLFile), list.Number, len(list.List), cli.LocalTime(list.NextUpdate))
	cli.Notef(cmd, "next:\n")
	for _, serial := range f.serials {
		switch e, _ := o.Registry.Find(serial); e.Kind {
		case cert.KindIssuingCA:
			cli.Notef(cmd, "  - the authority withdraws, in the ledger, the certificates that %s has issued\n", e.Name)
		default:
			cli.Notef(cmd,
				"  - the authority withdraws the certificates of %s in the ledger: from then on no node accepts them\n"+
					"    (%s certificate, fingerprint %s)\n", e.Name, e.Usage, e.Fingerprint)
			for _, other := range o.Registry.SameKey(e.Key) {
				if other.Revoked == nil {
					cli.Notef(cmd,
						"  - certificate %s is for the same key and not revoked: if the key is lost, revoke it too\n",
						other.Serial)
				}
			}
		}
	}
	cli.Notef(cmd, "  - give %s to every node (crl in node.yaml); running nodes reload it automatically\n"+
		"  - before %s: xinqiao pki revoke --ca %s --refresh\n", ca.CRLFile, cli.LocalTime(list.NextUpdate), f.ca)
}
