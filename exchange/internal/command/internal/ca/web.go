package ca

import (
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/keyring"
	"xinqiao/ledger/durable"
)

// Days is the default lifetime of a department's certificates.
const Days = 730

// The web CA's key is encrypted with the CA's keyring, so it needs the CA's passphrase and survives a change of it.
const (
	sealedWebKeyType    = "XINQIAO ENCRYPTED WEB CA KEY"
	sealedWebKeyPurpose = "web-ca-key"
)

// SealWebKey encrypts a web CA's private key with the CA's keyring. The result is the content of WebCAKeyFile.
func SealWebKey(keys *keyring.Keyring, keyPEM []byte) ([]byte, error) {
	sealed, err := keys.SealLocal(sealedWebKeyPurpose, nil, keyPEM)
	if err != nil {
		return nil, fmt.Errorf("encrypt the web CA's key: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: sealedWebKeyType, Bytes: sealed}), nil
}

// WebCA returns the web CA's certificate as PEM.
func (s *Store) WebCA() ([]byte, error) {
	return os.ReadFile(filepath.Join(s.dir, WebCAFile))
}

// IssueWeb issues an HTTPS certificate for a public key from cert.WebPublicKey, and returns it as PEM once it is on
// record. The department may be empty for a server that is not a node.
func (s *Store) IssueWeb(dept string, publicKey []byte, hosts []string, now time.Time) ([]byte, error) {
	return s.IssueWebFor(Days*24*time.Hour, dept, publicKey, hosts, now)
}

// IssueWebFor is IssueWeb with another lifetime.
func (s *Store) IssueWebFor(life time.Duration, dept string, publicKey []byte, hosts []string,
	now time.Time) ([]byte, error) {
	caCert, err := s.WebCA()
	if err != nil {
		return nil, err
	}
	caKey, err := s.webKey()
	if err != nil {
		return nil, err
	}
	defer clear(caKey)
	certificate, err := cert.CertifyWebKey(caCert, caKey, publicKey, hosts, now, life)
	if err != nil {
		return nil, err
	}
	record, err := cert.WebRecordOf(dept, certificate, now)
	if err != nil {
		return nil, err
	}
	if err := s.Registry.Append(record); err != nil {
		return nil, err
	}
	return certificate, nil
}

// webKey decrypts the web CA's key.
func (s *Store) webKey() ([]byte, error) {
	path := filepath.Join(s.dir, WebCAKeyFile)
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	block, _ := pem.Decode(content)
	if block == nil || block.Type != sealedWebKeyType {
		return nil, fmt.Errorf("%s: %w", path, ErrWebKey)
	}
	key, err := s.keys.OpenLocal(sealedWebKeyPurpose, nil, block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, ErrWebKey)
	}
	return key, nil
}

// sealPlainWebKey encrypts, in place, the web CA's key that releases up to 0.5.0 stored unencrypted. The caller holds
// the registry's lock. A key that is missing or damaged matters only to IssueWeb, which reports it.
func (s *Store) sealPlainWebKey(tell io.Writer) error {
	path, err := filepath.EvalSymlinks(filepath.Join(s.dir, WebCAKeyFile)) // replacing a link would leave the plain key
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	defer clear(content)
	block, _ := pem.Decode(content)
	if block == nil || !strings.HasSuffix(block.Type, "PRIVATE KEY") {
		return nil
	}
	sealed, err := SealWebKey(s.keys, content)
	if err != nil {
		return err
	}
	if err := durable.Replace(path, 0o600, durable.Bytes(sealed), nil); err != nil {
		return fmt.Errorf("encrypt the web CA's key: %w", err)
	}
	fmt.Fprintf(tell, "%s is now encrypted under the CA's passphrase. Back up the CA's directory again, and destroy "+
		"older copies: they contain the unencrypted key.\n", path)
	return nil
}
