package govern

import (
	"errors"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
)

func newAuthorityCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "authority",
		Short: "Fetch, sign and submit the sharing authority's decisions",
		Long: `Do the sharing authority's work in three steps. Only the second needs the authority's key, and it
needs no network:

  1. xinqiao authority fetch --out inbox.json
  2. xinqiao authority sign inbox.json --keyring authority/keys.xq --ca ca --out outbox.json
  3. xinqiao authority submit outbox.json

See xinqiao manual operate/county.`,
	}, newAuthorityFetch(), newAuthoritySign(), newAuthoritySubmit(), newAuthorityRenew())
}

func newAuthorityRenew() *cobra.Command {
	var f renewalFlags
	cmd := cli.New(&cobra.Command{
		Use:   "renew --sign-cert FILE --enc-cert FILE --standing FILE --keyring FILE --out FILE",
		Short: "Sign a change that puts the authority's new certificates in force",
		Long: `Sign the change with the authority's present key, even if its certificate has expired. Certificates
under a new root (xinqiao pki init --replaces) also move the exchange to that root. The genesis and
trust files stay valid. Keep the old keys in the keyring: they open older access details.`,
		Example: `  xinqiao authority renew --sign-cert authority/sign.pem --enc-cert authority/enc.pem \
    --standing inbox.json --keyring authority/keys.xq --out outbox.json`,
		RunE: cli.With(snapshot.Read, func(cmd *cobra.Command, s governance.Snapshot, _ []string) error {
			changes, err := f.renewal(cmd, s)
			if err != nil {
				return err
			}
			return snapshot.SignChange(cmd, s, changes...)
		}),
	}, snapshot.ChangeFlags, f.addCertificates)
	cli.Require(cmd, "sign-cert", "enc-cert")
	return cmd
}

// renewalFlags are the flags of an order that renews the authority's certificates.
type renewalFlags struct {
	signCert, encCert string
}

func (f *renewalFlags) addCertificates(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.signCert, "sign-cert", "", "the authority's new signing certificate, PEM")
	cmd.Flags().StringVar(&f.encCert, "enc-cert", "", "the authority's new encryption certificate, PEM")
	cmd.MarkFlagsRequiredTogether("sign-cert", "enc-cert")
}

func (f *renewalFlags) renewal(cmd *cobra.Command, s governance.Snapshot) ([]ledger.FactChange, error) {
	pair, err := readPair(exchange.Authority, f.signCert, f.encCert, cli.Now(cmd))
	if err != nil {
		return nil, err
	}
	keys, _, err := snapshot.OpenAuthority(cmd)
	if err != nil {
		return nil, err
	}
	sign, _ := cert.Inspect(pair.Sign) // readPair has parsed both
	enc, _ := cert.Inspect(pair.Enc)
	if keys.Use(sign.Key, enc.Key) != nil {
		return nil, errors.New("the keyring lacks the keys of the new certificates")
	}
	return s.RenewAuthority(gm.Emmansun(), snapshot.OwnKeys(cmd, keys, s), pair, cli.Now(cmd))
}

// recoveryFile signs a recovery, after the authority's renewal if certificates were given.
func (f *renewalFlags) recoveryFile(cmd *cobra.Command, s governance.Snapshot,
	recovery []ledger.FactChange) ([]byte, error) {
	if f.signCert == "" {
		return snapshot.SignedChange(cmd, s, recovery...)
	}
	changes, err := f.renewal(cmd, s)
	if err != nil {
		return nil, err
	}
	first, err := snapshot.SignedChange(cmd, s, changes...)
	if err == nil {
		s, err = s.AfterRenewal(gm.Emmansun(), first)
	}
	if err != nil {
		return nil, err
	}
	second, err := snapshot.SignedChange(cmd, s, recovery...)
	return governance.RecoveryAfterRenewal(first, second), err
}
