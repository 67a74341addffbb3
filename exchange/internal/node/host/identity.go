package host

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/seal"
	"xinqiao/ledger"
)

// Identity is who this node is: its keys and the certificates that name them.
type Identity struct {
	Keys        *keyring.Keyring
	Credentials atomic.Pointer[Credentials]
	Web         atomic.Pointer[tls.Certificate]
	Engine      gm.Engine
	Second      gm.Engine
	Counts      struct{ Engine, Second gm.Counts }
	Anchors     *governance.Anchors
	Own         *OwnCerts
	Revocations *Revocations
	SealRoots   seal.Roots
	OIDC        http.RoundTripper // reaches the OpenID Connect issuers

	// What was found out about certificates of either use.
	root    *cert.Root
	signers *ledger.Identities
	sealers *ledger.Identities
}

// LoadIdentity opens keyring, certificates and genesis and checks that they are
// one department's: a node that starts with another's keys would sign what
// nobody accepts.
func LoadIdentity(c Config, now time.Time, log *slog.Logger) (*Identity, error) {
	return loadIdentity(c, now, Options{Log: log})
}

// loadIdentity is LoadIdentity with the engines and the root of o.
func loadIdentity(c Config, now time.Time, o Options) (*Identity, error) {
	id := &Identity{}
	var err error
	if id.Engine, id.Second, err = gm.ByName(c.Engine); err != nil {
		return nil, err
	}
	if id.Engine, err = testOrReplace(id.Engine, o.Engine); err != nil {
		return nil, err
	}
	if id.Second, err = testOrReplace(id.Second, o.Second); err != nil {
		return nil, err
	}
	id.Engine, id.Second = gm.Count(id.Engine, &id.Counts.Engine), gm.Count(id.Second, &id.Counts.Second)
	if id.Anchors, err = governance.ReadAnchors(c.Genesis, now); err != nil {
		return nil, err
	}
	id.root = id.Anchors.ParsedRoot()
	if o.Root != nil && bytes.Equal(o.Root.DER(), id.Anchors.RootDER) {
		id.root = o.Root
	}
	if id.Revocations, err = OpenRevocations(c.CRL, id.Anchors.RootDER, o.Log, now); err != nil {
		return nil, fmt.Errorf("crl: %w", err)
	}
	if id.SealRoots, err = ReadSealRoots(c.SealRoots); err != nil {
		return nil, fmt.Errorf("seal_roots: %w", err)
	}
	if id.OIDC, err = oidcTransport(c); err != nil {
		return nil, err
	}
	web, err := ReadWebCertificate(c)
	if err != nil {
		return nil, err
	}
	id.Web.Store(web)
	identify := func(usage cert.Usage) func([]byte, time.Time) (string, gm.PublicKey, error) {
		return func(der []byte, at time.Time) (string, gm.PublicKey, error) {
			who, err := id.root.Verify(der, at)
			if err == nil && who.Usage != usage {
				err = errors.New("the certificate has the wrong key usage")
			}
			return who.Dept, who.Key, err
		}
	}
	id.signers = ledger.NewIdentities(id.Engine, identify(cert.Signing))
	id.sealers = ledger.NewIdentities(id.Engine, identify(cert.Encryption))
	if id.Keys, err = OpenKeyring(c, id.Engine); err != nil {
		return nil, fmt.Errorf("open the keyring: %w", err)
	}
	id.Own = newOwnCerts(ring{id.Keys})
	creds, err := id.readCredentials(c, now)
	if err != nil {
		return nil, errors.Join(err, id.Keys.Close())
	}
	id.use(creds)
	return id, nil
}

// testOrReplace returns a configured engine after its self-test, or the replacement from Options.
func testOrReplace(configured, replacement gm.Engine) (gm.Engine, error) {
	if replacement != nil && replacement.Name() == configured.Name() {
		return replacement, nil
	}
	if err := gm.SelfTest(configured); err != nil {
		return nil, exchange.Errorf("self-test of the %s engine: %w", configured.Name(), err)
	}
	return configured, nil
}

// ReadWebCertificate reads the certificate of the HTTPS listener and its key.
func ReadWebCertificate(c Config) (*tls.Certificate, error) {
	certFile, certErr := os.ReadFile(c.Web.Cert)
	keyFile, keyErr := os.ReadFile(c.Web.Key)
	if err := cmp.Or(certErr, keyErr); err != nil {
		return nil, fmt.Errorf("web certificate: %w", err)
	}
	pair, err := cert.WebKeyPair(certFile, keyFile)
	if err != nil {
		return nil, fmt.Errorf("web certificate: %w", err)
	}
	return &pair, nil
}

func (id *Identity) certificate(c Config, path string, usage cert.Usage, now time.Time) ([]byte, cert.Identity, error) {
	file, err := os.ReadFile(path)
	if err != nil {
		return nil, cert.Identity{}, fmt.Errorf("read the certificate: %w", err)
	}
	der, err := cert.DecodeChain(file)
	if err != nil {
		return nil, cert.Identity{}, fmt.Errorf("certificate: %w", err)
	}
	who, err := id.root.VerifyIssued(der, now)
	switch {
	case err != nil:
		return nil, who, fmt.Errorf("certificate: %w", err)
	case who.Dept != string(c.Department) || who.Usage != usage:
		return nil, who, fmt.Errorf(
			"the certificate, issued to %s, has the wrong department or key usage for this node", who.Dept)
	}
	return der, who, nil
}

// SigningKey verifies a signing certificate at a time, and returns its department and key.
func (id *Identity) SigningKey(der []byte, at time.Time) (string, gm.PublicKey, error) {
	return id.signers.At(der, at)
}

// SealingKey is SigningKey for an encryption certificate.
func (id *Identity) SealingKey(der []byte, at time.Time) (string, gm.PublicKey, error) {
	return id.sealers.At(der, at)
}

// ReadSealRoots reads the CAs of trusted seals. Without a path there are none.
func ReadSealRoots(path string) (seal.Roots, error) {
	if path == "" {
		return seal.Roots{}, nil
	}
	file, err := os.ReadFile(path)
	if err != nil {
		return seal.Roots{}, err
	}
	roots, err := seal.ParseRoots(file)
	if err != nil {
		return roots, exchange.Errorf("%s: %w", path, err)
	}
	return roots, nil
}
