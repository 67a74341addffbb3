// Package ca stores a certificate authority in a directory and records what it issues and revokes.
package ca

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/ledger/durable"
)

// Files in a CA's directory.
const (
	KeyringFile  = "keys.xq"
	RootFile     = "root.pem"
	IssuingFile  = "issuing.pem"
	CRLFile      = "crl.pem"
	WebCAFile    = "web-ca.pem"
	WebCAKeyFile = "web-ca.key"
	registryFile = "issued"
)

// Store is a CA's directory, opened for issuing: a root's, or an issuing CA's.
type Store struct {
	dir  string
	keys *keyring.Keyring
	*cert.CA
	Registry *Registry
}

// Open opens a CA with its keyring's passphrase. The caller closes it.
func Open(dir string, passphrase []byte, tell io.Writer, now time.Time) (*Store, error) {
	root, err := readChain(filepath.Join(dir, RootFile))
	if err != nil {
		return nil, err
	}
	keys, err := keyring.Open(filepath.Join(dir, KeyringFile), passphrase, gm.Emmansun())
	if err != nil {
		return nil, fmt.Errorf("open the CA keyring: %w", err)
	}
	s := &Store{dir: dir, keys: keys}
	switch issuing, err := readChain(filepath.Join(dir, IssuingFile)); {
	case err == nil:
		if s.CA, err = cert.OpenIssuingCA(root, issuing, keys.TLSSigner()); err != nil {
			return nil, err
		}
	case errors.Is(err, fs.ErrNotExist):
		if s.CA, err = cert.OpenCA(root, keys.TLSSigner()); err != nil {
			return nil, err
		}
	default:
		return nil, err
	}
	s.Registry, err = OpenRegistry(dir, tell, now)
	if err != nil {
		return nil, err
	}
	if err := s.sealPlainWebKey(tell); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Close releases the registry's lock.
func (s *Store) Close() error { return s.Registry.Close() }

// PairRequest requests a department's signing and encryption certificates.
type PairRequest struct {
	Sign, Enc cert.Request
	Licensed  map[cert.Usage]*cert.Licensed
}

// Errors of IssuePair, IssueWeb and Revoke.
var (
	ErrKeyTaken       = errors.New("the key is already certified")
	ErrKeyCompromised = errors.New("the key was revoked as compromised")
	ErrUnknownSerial  = errors.New("this CA has issued no certificate")
	ErrAlreadyRevoked = errors.New("the certificate is already revoked")
	ErrWebKey         = errors.New("the web CA's key is damaged, or belongs to another CA")
	ErrRevokeWeb      = errors.New("an HTTPS certificate cannot be revoked, because the web CA has no revocation list")
	ErrWriteCRL       = errors.New("write the CRL")
)

// IssuePair issues both certificates and has them on record before it returns them.
func (s *Store) IssuePair(g PairRequest, now time.Time) (chains map[cert.Usage][]byte, err error) {
	if g.Sign.Key == g.Enc.Key {
		return nil, fmt.Errorf("%w: the signing and encryption keys must differ", cert.ErrRequest)
	}
	chains = map[cert.Usage][]byte{}
	var records []cert.Record
	for _, r := range []cert.Request{g.Sign, g.Enc} {
		if e, ok := s.Registry.Holder(r.Key); ok && (e.Name != r.Dept || e.Usage != r.Usage.String()) {
			return nil, fmt.Errorf("%w: the %s key for %s is the %s key of %s (certificate %s); use a separate key",
				ErrKeyTaken, r.Usage, r.Dept, cmp.Or(e.Usage, "-"), e.Name, e.Serial)
		}
		if s.Registry.Compromised(r.Key) {
			return nil, fmt.Errorf("%w: the %s key of %s", ErrKeyCompromised, r.Usage, r.Dept)
		}
		chain, err := s.Issue(r, now)
		if err != nil {
			return nil, err
		}
		record, err := cert.RecordOf(chain, now)
		if err != nil {
			return nil, err
		}
		record.Licensed = g.Licensed[r.Usage]
		chains[r.Usage], records = chain, append(records, record)
	}
	return chains, s.Registry.Append(records...)
}

// Revoke puts revocations on record and returns the CA's new list, which it also
// writes into the CA's directory.
func (s *Store) Revoke(serials []string, reason cert.Reason, now, next time.Time) (*cert.Revocations, error) {
	var records []cert.Record
	at := now.UTC().Truncate(time.Second)
	for i, serial := range serials {
		e, ok := s.Registry.Find(serial)
		switch {
		case !ok:
			return nil, fmt.Errorf("%w %s", ErrUnknownSerial, serial)
		case e.Kind == cert.KindWeb:
			return nil, fmt.Errorf("revoke %s: %w", serial, ErrRevokeWeb)
		case e.Revoked != nil || slices.Contains(serials[:i], serial):
			return nil, fmt.Errorf("revoke %s: %w", serial, ErrAlreadyRevoked)
		}
		records = append(records, cert.Record{Event: cert.Revoke, At: at, Serial: serial, Reason: reason})
	}
	_, number := s.Registry.Revocations()
	records = append(records, cert.Record{Event: cert.ListOut, At: at, Number: number})
	if err := s.Registry.Append(records...); err != nil {
		return nil, err
	}
	list, _ := s.Registry.Revocations()
	der, err := s.IssueRevocations(list, number, now, next)
	if err != nil {
		return nil, err
	}
	crl := durable.Bytes(cert.EncodeRevocations(der))
	if err := durable.Replace(filepath.Join(s.dir, CRLFile), 0o644, crl, nil); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrWriteCRL, err)
	}
	return cert.InspectRevocations(der)
}

func readChain(path string) (der []byte, err error) {
	data, err := os.ReadFile(path)
	if err == nil {
		der, err = cert.DecodeChain(data)
	}
	if err != nil {
		return nil, fmt.Errorf("read CA certificate %s: %w", path, err)
	}
	return der, nil
}
