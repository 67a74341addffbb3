package main

import (
	"errors"
	"fmt"
	"path/filepath"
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
	return parentCommand(&cobra.Command{Use: "authority", Short: "Renew the sharing authority's certificates and keys"}, newAuthorityRenew())
}

func newAuthorityRenew() *cobra.Command {
	var f renewalFlags
	cmd := newCommand(&cobra.Command{
		Use:   "renew --sign-cert FILE --enc-cert FILE --standing FILE --keyring FILE --out FILE",
		Short: "Sign a change that puts the authority's new certificates in force",
		Long: `Sign the change with the authority's present key, even if its certificate has expired. Certificates
under a new root (xinqiao pki init --replaces) also move the exchange to that root. The genesis and
trust files stay valid. Keep the old keys in the keyring: they open older access details.`,
		Example: `  xinqiao authority renew --sign-cert authority/sign.pem --enc-cert authority/enc.pem \
    --standing standing.json --keyring authority/keys.xq --out order.xq`,
		RunE: withLoaded(readSnapshot, func(cmd *cobra.Command, s governance.Standing, _ []string) error {
			changes, err := f.renewal(cmd, s)
			if err != nil {
				return err
			}
			return signChange(cmd, s, changes...)
		}),
	}, changeFlags, f.addCertificates)
	mustRequire(cmd, "sign-cert", "enc-cert")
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

func (f *renewalFlags) renewal(cmd *cobra.Command, s governance.Standing) ([]ledger.FactChange, error) {
	pair, err := readPair(exchange.Authority, f.signCert, f.encCert, timeNow(cmd))
	if err != nil {
		return nil, err
	}
	keys, _, err := openAuthority(cmd)
	if err != nil {
		return nil, err
	}
	sign, _ := cert.Inspect(pair.Sign) // readPair has parsed both
	enc, _ := cert.Inspect(pair.Enc)
	if keys.Use(sign.Key, enc.Key) != nil {
		return nil, errors.New("the keyring lacks the keys of the new certificates")
	}
	return s.RenewAuthority(gm.Emmansun(), ownKeys(cmd, keys, s), pair, timeNow(cmd))
}

// recoveryFile signs a recovery, after the authority's renewal if certificates were given.
func (f *renewalFlags) recoveryFile(cmd *cobra.Command, s governance.Standing,
	recovery []ledger.FactChange) ([]byte, error) {
	if f.signCert == "" {
		return signedChange(cmd, s, recovery...)
	}
	changes, err := f.renewal(cmd, s)
	if err != nil {
		return nil, err
	}
	first, err := signedChange(cmd, s, changes...)
	if err == nil {
		s, err = s.AfterRenewal(gm.Emmansun(), first)
	}
	if err != nil {
		return nil, err
	}
	second, err := signedChange(cmd, s, recovery...)
	return governance.RecoveryAfterRenewal(first, second), err
}

// ownKeys returns the keys by which the authority recognises its earlier entries: those in its keyring, and retired
// ones that the root beside the keyring has certified.
func ownKeys(cmd *cobra.Command, keys *keyring.Keyring, s governance.Standing) []gm.PublicKey {
	root, _ := readCertificate(filepath.Join(filepath.Dir(flagValue(cmd, "keyring")), pkiRoot)) // it is optional
	return append(keys.SignKeys(), governance.AuthorityKeys(root, s.Signed, timeNow(cmd))...)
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
