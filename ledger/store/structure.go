package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"xinqiao/ledger/durable"
	"xinqiao/ledger/internal/boltfile"
)

// checkStructure returns ErrCorrupt for a file that would crash bbolt, and ErrLocked if another process keeps it
// locked for longer than timeout. A missing or empty file is a new store.
func checkStructure(path string, timeout time.Duration) error {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer f.Close()
	for end := time.Now().Add(timeout); ; time.Sleep(50 * time.Millisecond) {
		if err = durable.TryLock(f); !errors.Is(err, durable.ErrLocked) {
			break
		}
		if time.Now().After(end) {
			return ErrLocked
		}
	}
	info, statErr := f.Stat()
	if err = errors.Join(err, statErr); err != nil || info.Size() == 0 {
		return err
	}
	if err = boltfile.Check(f, info.Size()); errors.Is(err, boltfile.ErrStructure) {
		return fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	return err
}
