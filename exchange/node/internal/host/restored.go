package host

import (
	"errors"
	"fmt"
	"os"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/ledger"
)

// ErrOlderKeys reports a restored keyring or certificate that the department has replaced since the backup.
var ErrOlderKeys = errors.New("the department's keys or certificates were replaced after the backup")

// ErrNoKey reports a configured certificate without its private key.
var ErrNoKey = errors.New("the keyring does not hold its key")

// Superseded reports whether the ledger's certificates are newer than the configured ones. It returns ErrOlderKeys if
// the keyring lacks their keys.
func (id *Identity) Superseded(held ledger.Certs) (bool, error) {
	if was, err := older(id.Credentials.Load(), held); !was || err != nil {
		return false, err
	}
	sign, signErr := cert.Inspect(held.Sign)
	enc, encErr := cert.Inspect(held.Enc)
	if err := errors.Join(signErr, encErr); err != nil {
		return false, err
	}
	_, signs := id.Keys.SignerOf(sign.Key)
	if _, decrypts := id.Keys.DecrypterOf(enc.Key); !signs || !decrypts {
		return true, fmt.Errorf("%w: the keyring lacks the keys of the certificates on the ledger", ErrOlderKeys)
	}
	return true, nil
}

// ModifiedAfter reports whether a file exists and was written after a time, as each file is that a restore puts back.
func ModifiedAfter(path string, t time.Time) bool {
	info, err := os.Stat(path)
	return err == nil && info.ModTime().After(t)
}
