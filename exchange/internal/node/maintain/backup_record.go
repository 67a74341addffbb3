package maintain

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger/durable"
)

// These files hold an RFC 3339 time. They are outside the store so that the commands, which alone know the outcome, can
// write them whether or not the node runs.
const lastBackupFile, lastRestoreTestFile = "last-backup", "last-restore-test"

// RecordBackup notes the time of a successful backup in the data directory.
func RecordBackup(c host.Config, at time.Time) error { return writeTime(c, lastBackupFile, at) }

// LastBackup returns the time that RecordBackup noted last, or the zero time.
func LastBackup(c host.Config) (time.Time, error) { return readTime(c, lastBackupFile) }

// RecordRestoreTest notes the time of a successful restore test.
func RecordRestoreTest(c host.Config, at time.Time) error {
	if !hasLedger(c) { // the real restore needs an empty directory
		return nil
	}
	return writeTime(c, lastRestoreTestFile, at)
}

// LastRestoreTest returns the time that RecordRestoreTest noted last, or the zero time.
func LastRestoreTest(c host.Config) (time.Time, error) { return readTime(c, lastRestoreTestFile) }

func writeTime(c host.Config, name string, at time.Time) error {
	f, err := os.CreateTemp(c.Data, "."+name+"-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name()) // gone after the rename
	_, err = f.WriteString(at.UTC().Format(time.RFC3339) + "\n")
	// The node must be able to read the file even if root made the backup.
	if err := errors.Join(err, f.Chmod(0o644), f.Sync(), f.Close()); err != nil {
		return err
	}
	return durable.Rename(f.Name(), filepath.Join(c.Data, name))
}

func readTime(c host.Config, name string) (time.Time, error) {
	text, err := os.ReadFile(filepath.Join(c.Data, name))
	if errors.Is(err, fs.ErrNotExist) {
		return time.Time{}, nil
	} else if err != nil {
		return time.Time{}, err
	}
	return time.Parse(time.RFC3339, strings.TrimSpace(string(text)))
}
