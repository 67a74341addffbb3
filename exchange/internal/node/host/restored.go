package host

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/ledger"
	"xinqiao/ledger/durable"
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

// HoldCatalogue keeps the node from publishing its catalogue file, which may be a draft or out of date.
func HoldCatalogue(c Config) error {
	const text = "This node publishes no catalogue by itself: see xinqiao manual operate/backup.\n"
	return durable.WriteFile(RestoredCatalogueMarker(c), []byte(text))
}

func recordsLostMarker(c Config) string { return filepath.Join(c.Data, "records-lost") }

// MarkRecordsLost has the node reconcile with the ledger even if no entry shows a loss.
func MarkRecordsLost(c Config) error {
	const text = "This node may lack records. It reconciles with the ledger before it serves.\n"
	return durable.WriteFile(recordsLostMarker(c), []byte(text))
}

// RecordsLost reports whether MarkRecordsLost is in effect.
func RecordsLost(c Config) bool {
	_, err := os.Stat(recordsLostMarker(c))
	return !errors.Is(err, os.ErrNotExist)
}

// ClearRecordsLost undoes MarkRecordsLost.
func ClearRecordsLost(c Config) error { return os.RemoveAll(recordsLostMarker(c)) }
