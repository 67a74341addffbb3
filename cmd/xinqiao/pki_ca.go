package main

import (
	"errors"
	"fmt"
	"os"
	"time"

	"xinqiao/cmd/xinqiao/internal/ca"
	"xinqiao/crypto/cert"
)

// writeCertificates issues a department's certificates and writes them to the directory out.
func writeCertificates(o *ca.Store, g ca.PairRequest, out string, now time.Time) error {
	chains, err := o.IssuePair(g, now)
	if err != nil {
		return err
	}
	err = writeFiles(out, publicFile(pkiSign, cert.EncodePEM(chains[cert.Signing])), publicFile(pkiEnc, cert.EncodePEM(chains[cert.Encryption])),
		publicFile(pkiRoot, cert.EncodePEM(o.Root().DER())))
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
