package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/ca"
	"xinqiao/crypto/cert"
	"xinqiao/ledger/durable"
)

// Files of a CA's directory and of a department's.
const (
	pkiKeyring  = ca.KeyringFile
	pkiRoot     = ca.RootFile
	pkiIssuing  = ca.IssuingFile
	pkiCRL      = ca.CRLFile
	pkiWebCA    = "web-ca.pem"
	pkiWebCAKey = "web-ca.key"
	pkiSign     = "sign.pem"
	pkiEnc      = "enc.pem"
	pkiSignCSR  = "sign.csr"
	pkiEncCSR   = "enc.csr"
	pkiWeb      = "web.pem"
	pkiWebKey   = "web.key"

	pkiDays    = 730
	pkiNearEnd = 60 * 24 * time.Hour // when `pki show` and `pki list` begin to urge
	pkiMaxFile = 1 << 20             // of what is read from others
)

// Variables that hold passphrases.
const (
	envPassphrase   = "XINQIAO_PASSPHRASE"
	envCAPassphrase = "XINQIAO_CA_PASSPHRASE"
)

// newPKICommand returns `xinqiao pki`: the exchange's certificates.
func newPKICommand() *cobra.Command {
	return parentCommand(&cobra.Command{
		Use:   "pki",
		Short: "Manage certificate authorities and certificates",
		Long: `Manage the exchange's SM2 root and issuing CAs, departments' signing and encryption certificates,
and P-256 certificates for HTTPS.

Keyring passphrases come from --passphrase-file or XINQIAO_PASSPHRASE. If the CA's differs, use
--ca-passphrase-file or XINQIAO_CA_PASSPHRASE.`,
	}, newPKIInit(), newPKICSR(), newPKIIssue(), newPKIRenew(), newPKIRevoke(), newPKIList(), newPKIShow())
}

func days(n int) time.Duration { return time.Duration(n) * 24 * time.Hour }

// readSmall reads a file that somebody else may have made.
func readSmall(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, pkiMaxFile+1))
	if err == nil && len(b) > pkiMaxFile {
		err = fmt.Errorf("%s: %w: more than %d bytes", path, cert.ErrFile, pkiMaxFile)
	}
	return b, err
}

func readCertificate(path string) ([]byte, error) {
	return parseFile(path, readSmall, cert.DecodeChain)
}

// readPassphrase reads a file without its last line end, or else the first of the
// variables that is set. It takes no flag value: those show in process lists.
func readPassphrase(file string, variables ...string) ([]byte, error) {
	if file != "" {
		b, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("read the passphrase: %w", err)
		}
		return bytes.TrimRight(b, "\r\n"), nil // as exchange/node reads it
	}
	for _, name := range variables {
		if v := os.Getenv(name); v != "" {
			return []byte(v), nil
		}
	}
	return nil, exitError{exitUsage,
		fmt.Errorf("no passphrase: use --passphrase-file or set %s", strings.Join(variables, " or "))}
}

type file struct {
	name    string
	mode    fs.FileMode
	content []byte
}

// writeFiles writes each file whole or not at all, replacing older ones.
func writeFiles(dir string, files ...file) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for _, f := range files {
		if err := durable.ReplaceShared(filepath.Join(dir, f.name), f.mode, durable.Bytes(f.content), nil); err != nil {
			return fmt.Errorf("write %s: %w", f.name, err)
		}
	}
	return nil
}

// writeWhole is writeFiles for one file.
func writeWhole(path string, mode fs.FileMode, content []byte) error {
	return writeFiles(filepath.Dir(path), file{name: filepath.Base(path), mode: mode, content: content})
}

// publicFile returns a file that every user may read.
func publicFile(name string, content []byte) file {
	return file{name: name, mode: 0o644, content: content}
}

// privateFile returns a file that only its owner may read.
func privateFile(name string, content []byte) file {
	return file{name: name, mode: 0o600, content: content}
}

// pkiError gives an error its exit code: what the caller can mend is a usage
// error, what does not verify is told apart from what failed.
func pkiError(err error) error {
	var e exitError
	if errors.As(err, &e) {
		return err
	}
	if errors.Is(err, cert.ErrRequest) {
		return exitError{exitUsage, err}
	}
	for _, kind := range []error{cert.ErrCSR, cert.ErrForeign, cert.ErrProfile, cert.ErrList, cert.ErrLicensed, cert.ErrRegister, errLicensedKey} {
		if errors.Is(err, kind) {
			return exitError{exitUnverified, err}
		}
	}
	return caError(err)
}

// mustRequire marks flags, which the caller has defined, as required.
func mustRequire(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		if err := cmd.MarkFlagRequired(name); err != nil {
			panic(err)
		}
	}
}
