package fileio

import (
	"os"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/verify"
)

// ReadTrust reads a trust file.
func ReadTrust(path string) (verify.Trust, error) {
	return ParseFile(path, os.ReadFile, verify.ParseTrust)
}

// ReadCertificate reads a certificate chain and returns it as DER.
func ReadCertificate(path string) ([]byte, error) {
	return ParseFile(path, ReadSmall, cert.DecodeChain)
}

// SoftKey opens envelopes with a key from a file.
type SoftKey struct{ Key *gm.PrivateKey }

// Unwrap decrypts a wrapped key.
func (k SoftKey) Unwrap(ciphertext []byte) ([]byte, error) {
	return gm.Emmansun().Decrypt(k.Key, ciphertext)
}

// ReadPrivateKey reads an SM2 private key from a file, or from standard input for "-".
func ReadPrivateKey(cmd *cobra.Command, path string) (*gm.PrivateKey, error) {
	file, err := ReadInput(cmd, path, gm.MaxKeyFile)
	if err != nil {
		return nil, err
	}
	defer clear(file)
	key, err := gm.ParsePrivatePEM(file)
	if err != nil {
		return nil, exchange.Errorf("read private key %s: %w", path, err)
	}
	return key, nil
}

// ReadPublicKey reads an SM2 public key from a file, or from standard input for "-".
func ReadPublicKey(cmd *cobra.Command, path string) (gm.PublicKey, error) {
	file, err := ReadInput(cmd, path, gm.MaxKeyFile)
	if err != nil {
		return gm.PublicKey{}, err
	}
	key, err := gm.ParsePublicPEM(file)
	if err != nil {
		return gm.PublicKey{}, exchange.Errorf("read public key %s: %w", path, err)
	}
	return key, nil
}
