package main

import (
	"errors"
	"fmt"
	"os"

	"xinqiao/cmd/xinqiao/internal/ca"
	"xinqiao/crypto/cert"
)

// writeCertificates writes a department's certificates, which are on record already.
func writeCertificates(o *ca.Store, out string, chains map[cert.Usage][]byte) error {
	err := writeFiles(out, []file{
		{pkiSign, 0o644, cert.EncodePEM(chains[cert.Signing])}, {pkiEnc, 0o644, cert.EncodePEM(chains[cert.Encryption])},
		{pkiRoot, 0o644, cert.EncodePEM(o.Root().DER())},
	})
	if err != nil {
		return fmt.Errorf("write the registered certificates to %s: %w; fix this and issue them again", out, err)
	}
	return nil
}

// caError adds exit codes and hints to the errors of package ca.
func caError(err error) error {
	if errors.Is(err, ca.ErrKeyTaken) {
		return exitError{exitDenied, err}
	}
	return withHint(err, []hinted{
		{ca.ErrKeyCompromised, exitDenied, "ask the department to generate a new key and new requests"},
		{ca.ErrUnknownSerial, exitFailed, "see xinqiao pki list --ca DIR"},
		{ca.ErrAlreadyRevoked, exitFailed, "to write a new CRL, run xinqiao pki revoke --refresh"},
		{ca.ErrWriteCRL, exitFailed, "the revocations are recorded; write the CRL with xinqiao pki revoke --refresh"},
	})
}

// caPassphrase returns the passphrase of a CA's keyring: its own if one is given,
// else the other keyring's.
func caPassphrase(file string, other []byte) ([]byte, error) {
	if file != "" || os.Getenv(envCAPassphrase) != "" {
		return readPassphrase(file, envCAPassphrase)
	}
	return other, nil
}
