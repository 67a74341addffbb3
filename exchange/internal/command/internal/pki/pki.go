// Package pki names the files of a node and of a CA, and reads and writes certificate requests.
package pki

import (
	"errors"
	"io/fs"
	"path/filepath"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/core/joinfile"
	"xinqiao/exchange/internal/node/host"
)

// Files of a CA's directory and of a department's.
const (
	WebCAFile   = ca.WebCAFile
	SignFile    = "sign.pem"
	EncFile     = "enc.pem"
	SignCSRFile = "sign.csr"
	EncCSRFile  = "enc.csr"
	WebFile     = "web.pem"
	WebKeyFile  = "web.key"

	Days    = ca.Days
	NearEnd = 60 * 24 * time.Hour // when `pki show` and `pki list` begin to urge
)

// Advise gives an error its exit code: what the caller can mend is a usage
// error, what does not verify is told apart from what failed.
func Advise(err error) error {
	if cli.HasExitCode(err) {
		return err
	}
	if errors.Is(err, cert.ErrRequest) {
		return cli.Exit(cli.ExitUsage, err)
	}
	for _, kind := range []error{cert.ErrCSR, cert.ErrForeign, cert.ErrProfile, cert.ErrList, cert.ErrLicensed,
		cert.ErrRegister, ErrLicensedKey} {
		if errors.Is(err, kind) {
			return cli.Exit(cli.ExitUnverified, err)
		}
	}
	return caError(err)
}

// Files of a node's directory that no other command writes.
const (
	ConfigFile     = "node.yaml"
	AdmissionFile  = "admission.yaml"
	AdminsFile     = "administrators.yaml"
	CatalogueFile  = "catalogue.json"
	RulesDir       = "rules"
	OwnRuleFile    = "rules/restrictions.yaml"
	GenesisFile    = "genesis.json"
	TrustFile      = "trust.json"
	OrderFile      = "order.xq"
	MembersFile    = "members.json"
	TrialTokenFile = "trial.token"
)

// RequestWebKey names the public key of the node's HTTPS certificate, in a join request and as a file.
const RequestWebKey = "web.pub"

// WriteJoinFile writes a join request or reply.
func WriteJoinFile(path string, f joinfile.File) error {
	b, err := f.Encode()
	if err != nil {
		return err
	}
	return fileio.WriteFile(path, 0o644, b)
}

// MembersPath returns where a node looks for a governance snapshot.
func MembersPath(cfg host.Config) string {
	return filepath.Join(filepath.Dir(cfg.Genesis), MembersFile)
}

// caError adds exit codes and hints to the errors of package ca.
func caError(err error) error {
	if errors.Is(err, ca.ErrKeyTaken) {
		return cli.Exit(cli.ExitDenied, err)
	}
	return cli.Advise(err,
		cli.On(ca.ErrKeyCompromised, cli.ExitDenied, "ask the department to generate a new key and new requests"),
		cli.On(ca.ErrUnknownSerial, cli.ExitFailed, "see xinqiao pki list --ca DIR"),
		cli.On(ca.ErrAlreadyRevoked, cli.ExitFailed, "to write a new CRL, run xinqiao pki revoke --refresh"),
		cli.On(ca.ErrWebKey, cli.ExitFailed, "restore web-ca.key from the backup of this CA's directory"),
		cli.On(ca.ErrRevokeWeb, cli.ExitDenied,
			"replace the host's HTTPS key; if the old key was stolen, also give its clients a new web CA "+
				"(xinqiao manual operate/keys)"),
		cli.On(ca.ErrWriteCRL, cli.ExitFailed,
			"the revocations are recorded; write the CRL with xinqiao pki revoke --refresh"))
}

// NewRequests returns the certificate requests for a department's two keys.
func NewRequests(dept string, hosts []string, sign *keyring.SignKey, enc *keyring.EncKey) ([]fileio.File, error) {
	signCSR, err := cert.NewCSR(dept, cert.Signing, hosts, sign.TLSSigner())
	if err != nil {
		return nil, err
	}
	encCSR, err := cert.NewCSR(dept, cert.Encryption, hosts, enc.RequestSigner())
	if errors.Is(err, keyring.ErrRefused) { // a device signs only with signing keys
		encCSR, err = cert.NewPairedCSR(dept, hosts, enc.Public(), sign.TLSSigner())
	}
	if err != nil {
		return nil, err
	}
	return []fileio.File{fileio.PublicFile(SignCSRFile, cert.EncodeCSR(signCSR)),
		fileio.PublicFile(EncCSRFile, cert.EncodeCSR(encCSR))}, nil
}

// WebPublicKey returns the public half of the HTTPS key at path. A key that is missing is created there, on the host
// that uses it.
func WebPublicKey(path string) ([]byte, error) {
	key, err := fileio.ReadSmall(path)
	if errors.Is(err, fs.ErrNotExist) {
		key, err = cert.NewWebKey()
		if err == nil {
			err = fileio.WriteFiles(filepath.Dir(path), fileio.PrivateFile(filepath.Base(path), key))
		}
	}
	if err != nil {
		return nil, err
	}
	public, err := cert.WebPublicKey(key)
	if err != nil {
		return nil, exchange.Errorf("%s: %w", path, err)
	}
	return public, nil
}

// ReadCSR reads one signing request.
func ReadCSR(path string) (cert.CSR, error) { return readPairedCSR(path, gm.PublicKey{}) }

// readPairedCSR also accepts a request for an encryption key that signKey has signed.
func readPairedCSR(path string, signKey gm.PublicKey) (cert.CSR, error) {
	var csr cert.CSR
	b, err := fileio.ReadSmall(path)
	if err != nil {
		return csr, err
	}
	der, err := cert.DecodeCSR(b)
	if err == nil {
		csr, err = cert.ParsePairedCSR(der, signKey)
	}
	if err != nil {
		return csr, exchange.Errorf("%s: %w", filepath.Base(path), err)
	}
	return csr, nil
}

// PairCSR reads a department's two requests. A request that says which key it is
// for is taken at its word; of two that do not, the first is for the signing key.
func PairCSR(paths []string) (sign, enc cert.CSR, err error) {
	second, _ := ReadCSR(paths[1]) // its key may have signed the first; an error is reported below
	if sign, err = readPairedCSR(paths[0], second.Key); err != nil {
		return sign, enc, err
	}
	if enc, err = readPairedCSR(paths[1], sign.Key); err != nil {
		return sign, enc, err
	}
	if sign.Usage == cert.Encryption && enc.Usage != cert.Encryption || enc.Usage == cert.Signing && sign.Usage != cert.Signing {
		sign, enc = enc, sign
	}
	if sign.Usage == cert.Encryption || enc.Usage == cert.Signing {
		return sign, enc, exchange.Errorf("%w: both requests are for a %s key", cert.ErrRequest, sign.Usage)
	}
	return sign, enc, nil
}

// Copies of a department's licensed certificates, beside its requests.
const (
	LicensedSignFile  = "licensed-sign.pem"
	LicensedEncFile   = "licensed-enc.pem"
	LicensedChainFile = "licensed-chain.pem"
)

// ErrLicensedKey reports a licensed certificate of another key than was asked for.
var ErrLicensedKey = errors.New("the licensed certificate does not match the key")
