package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/bbolt"

	"xinqiao/ledger/durable"
	"xinqiao/ledger/internal/boltfile"
)

// Checking the structure of the database reads all of its pages, and so does bbolt to find the free ones. Open spares
// a large database both; see "Startup" in DESIGN.md.
const (
	markFrom = 32 << 20 // bytes of a large database
	// maxAttempts bounds the consecutive starts that end before their deferred check. Each of them grows the file.
	maxAttempts = 3
	// sparePages are the freelist after a crash. While a reader is open, bbolt reuses only pages that it took from it.
	sparePages = 16 << 10
)

// markPath names the file that says how the database was left. After a crash there is none.
func markPath(path string) string { return path + ".clean" }

// attemptsPath names a file with one byte for each start after a crash since the last deferred check.
func attemptsPath(path string) string { return path + ".unchecked" }

// checkStructure returns ErrCorrupt for a file that would crash bbolt, unless it defers the check. It returns
// ErrLocked if another process keeps the file locked. A missing or empty file is a new store.
func (s *Store) checkStructure() error {
	f, err := os.OpenFile(s.path, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer f.Close()
	for end := time.Now().Add(s.lockTimeout); ; time.Sleep(50 * time.Millisecond) {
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
	s.deferred.due = info.Size() >= markFrom
	stored, err := os.ReadFile(markPath(s.path))
	if s.readOnly {
		if mark, err := markOf(f); err == nil && mark == string(stored) {
			return nil
		}
		return asCorrupt(boltfile.Check(f, info.Size()))
	}
	if errors.Is(err, fs.ErrNotExist) && s.deferred.due && s.beginAttempt(info.Size()) {
		s.deferred.crashPages, err = boltfile.ResetFreelist(f, info.Size(), sparePages)
		return asCorrupt(err)
	}
	if mark, err := markOf(f); err == nil && mark == string(stored) {
		s.deferred.due = true
	} else if err := boltfile.Check(f, info.Size()); err != nil {
		return asCorrupt(err)
	}
	_ = os.Remove(markPath(s.path)) // it fits no more after the first commit anyway
	return nil
}

// beginAttempt reports whether a crashed database may start without its free pages, and counts that start.
func (s *Store) beginAttempt(size int64) bool {
	disk, err := durable.StatDisk(filepath.Dir(s.path))
	attempts, _ := os.ReadFile(attemptsPath(s.path)) // usually there is none
	return err == nil && disk.Free >= uint64(size/8+1<<30) && s.maxBytes == 0 && len(attempts) < maxAttempts &&
		os.WriteFile(attemptsPath(s.path), append(attempts, '.'), 0o600) == nil
}

func asCorrupt(err error) error {
	if errors.Is(err, boltfile.ErrStructure) {
		return fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	return err
}

func markOf(f *os.File) (string, error) {
	info, err := f.Stat()
	if err != nil {
		return "", err
	}
	sum, err := boltfile.Fingerprint(f, info.Size())
	return fmt.Sprintf("%d %d %016x\n", info.Size(), info.ModTime().UnixNano(), sum), err
}

// closeDatabase closes the database, and marks it if it is sound and large and its freelist is complete. Without a
// mark the next Open assumes a crash, so a failure to write one is no error. The caller has the turn.
func (s *Store) closeDatabase(sound bool) error {
	info, err := s.file.Stat()
	mark := sound && s.deferred.crashPages == 0 && err == nil && s.markFrom > 0 && info.Size() >= s.markFrom
	if mark {
		_, err := s.storeFreelist()
		mark = err == nil
	}
	if err := s.db.Close(); err != nil || !mark {
		return err
	}
	if f, err := os.Open(s.path); err == nil {
		defer f.Close()
		if text, err := markOf(f); err == nil {
			_ = os.WriteFile(markPath(s.path), []byte(text), 0o600)
		}
	}
	return nil
}

// storeFreelist commits the last transaction of s.db, with the freelist, and returns its id. The caller has the turn.
func (s *Store) storeFreelist() (id int, err error) {
	s.db.NoFreelistSync = false
	err = guard(func() error { return s.update(func(tx *bbolt.Tx) error { id = tx.ID(); return nil }) })
	return id, err
}
