package main

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/ledger"
)

func newAuthorityCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "authority", Short: "Renew the sharing authority's certificates and keys"}
	cmd.AddCommand(newAuthorityRenew())
	return cmd
}

func newAuthorityRenew() *cobra.Command {
	var f orderFlags
	var signCert, encCert string
	cmd := &cobra.Command{
		Use:   "renew --sign-cert FILE --enc-cert FILE --standing FILE --keyring FILE --out FILE",
		Short: "Sign a change that puts the authority's new certificates in force",
		Long: `Sign the change with the authority's present key, even if its certificate has expired. Certificates
under a new root (xinqiao pki init --replaces) also move the exchange to that root. The genesis and
trust files stay valid. Keep the old keys in the keyring: they open older access details.`,
		Example: `  xinqiao authority renew --sign-cert authority/sign.pem --enc-cert authority/enc.pem \
    --standing standing.json --keyring authority/keys.xq --out order.xq`,
		Args: usageArgs(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			s, err := f.read()
			if err != nil {
				return err
			}
			pair, err := readPair(exchange.Authority, signCert, encCert, timeNow(cmd))
			if err != nil {
				return err
			}
			keys, _, err := f.open()
			if err != nil {
				return err
			}
			sign, _ := cert.Inspect(pair.Sign) // readPair has parsed both
			enc, _ := cert.Inspect(pair.Enc)
			if keys.Use(sign.Key, enc.Key) != nil {
				return errors.New("the keyring lacks the keys of the new certificates")
			}
			changes, err := s.RenewAuthority(gm.Emmansun(), keys.SignKeys(), pair, timeNow(cmd))
			if err != nil {
				return err
			}
			return f.sign(cmd, s, changes...)
		},
	}
	f.add(cmd)
	cmd.Flags().StringVar(&signCert, "sign-cert", "", "signing certificate, PEM")
	cmd.Flags().StringVar(&encCert, "enc-cert", "", "encryption certificate, PEM")
	mustRequire(cmd, "sign-cert", "enc-cert")
	return cmd
}

// signOrder signs changes with the key of the authority's certificate in force.
func signOrder(s governance.Standing, keys *keyring.Keyring, now time.Time,
	changes ...ledger.FactChange) ([]byte, error) {
	ordinary := func(c ledger.FactChange) bool { return !ledger.Entry{Author: exchange.Authority, Fact: &c}.IsRenewal() }
	switch current, known := s.Authority(); {
	case !known: // the ledger refuses a wrong key
	case keys.Use(current.Key, keys.EncPublic()) != nil:
		return nil, errors.New("the keyring lacks the key of the authority's certificate in the ledger")
	case now.After(current.NotAfter) && slices.ContainsFunc(changes, ordinary):
		return nil, &hintError{fmt.Errorf("the authority's certificate expired at %s", localTime(current.NotAfter)),
			"run xinqiao authority renew first; see xinqiao manual operate/renewal"}
	}
	return s.Order(gm.Emmansun(), keys, now, changes...)
}

// anyKey decrypts with whichever of a keyring's encryption keys fits, trying the newest first.
type anyKey struct{ keys *keyring.Keyring }

func (k anyKey) Unwrap(ciphertext []byte) ([]byte, error) {
	for _, public := range k.keys.EncKeys() {
		if key, ok := k.keys.DecrypterOf(public); ok {
			if plain, err := key.Unwrap(ciphertext); !errors.Is(err, gm.ErrDecrypt) {
				return plain, err
			}
		}
	}
	return nil, gm.ErrDecrypt
}
