package maintain

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/exchange/node/internal/host"
	"xinqiao/ledger/durable"
)

// lastBackupFile holds an RFC 3339 time. It is outside the store so that the backup command, which alone knows
// whether the backup reached its destination, can write it whether or not the node runs.
const lastBackupFile = "last-backup"

// RecordBackup notes the time of a successful backup in the data directory.
func RecordBackup(c host.Config, at time.Time) error {
	f, err := os.CreateTemp(c.Data, "."+lastBackupFile+"-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name()) // gone after the rename
	_, err = f.WriteString(at.UTC().Format(time.RFC3339) + "\n")
	// The node must be able to read the file even if root made the backup.
	if err := errors.Join(err, f.Chmod(0o644), f.Sync(), f.Close()); err != nil {
		return err
	}
	return durable.Rename(f.Name(), filepath.Join(c.Data, lastBackupFile))
}

// LastBackup returns the time that RecordBackup noted last, or the zero time.
func LastBackup(c host.Config) (time.Time, error) {
	text, err := os.ReadFile(filepath.Join(c.Data, lastBackupFile))
	if errors.Is(err, fs.ErrNotExist) {
		return time.Time{}, nil
	} else if err != nil {
		return time.Time{}, err
	}
	return time.Parse(time.RFC3339, strings.TrimSpace(string(text)))
}
