package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"go.etcd.io/bbolt"

	"xinqiao/ledger/durable"
	"xinqiao/ledger/internal/boltfile"
)

// Checking the structure of the database reads all of its pages, and so does bbolt to find the free ones. A large
// database is spared both at Open if it was closed in good order: Close stores the freelist, and beside the file a mark
// of its state. If the mark still fits, the check runs in the background.
const (
	markFrom     = 32 << 20 // bytes of the database
	recheckAfter = 30 * time.Second
)

func markPath(path string) string { return path + ".clean" }

// checkStructure returns ErrCorrupt for a file that would crash bbolt, and ErrLocked if another process keeps it
// locked for longer than timeout. A missing or empty file is a new store. It skips the check of a file whose mark fits.
func checkStructure(path string, timeout time.Duration) (skipped bool, err error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	defer f.Close()
	for end := time.Now().Add(timeout); ; time.Sleep(50 * time.Millisecond) {
		if err = durable.TryLock(f); !errors.Is(err, durable.ErrLocked) {
			break
		}
		if time.Now().After(end) {
			return false, ErrLocked
		}
	}
	info, statErr := f.Stat()
	if err = errors.Join(err, statErr); err != nil || info.Size() == 0 {
		return false, err
	}
	if stored, err := os.ReadFile(markPath(path)); err == nil {
		_ = os.Remove(markPath(path)) // it fits no more after the first commit anyway
		if mark, err := markOf(f); err == nil && mark == string(stored) {
			return true, nil
		}
	}
	return false, asCorrupt(boltfile.Check(f, info.Size()))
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

// closeDatabase closes the database, and marks it if it is sound and large. Without a mark the next Open is only
// slower, so a failure to write one is no error. The caller has the turn.
func (s *Store) closeDatabase(sound bool) error {
	info, err := s.file.Stat()
	mark := sound && err == nil && s.markFrom > 0 && info.Size() >= s.markFrom
	if mark {
		s.db.NoFreelistSync = false
		mark = guard(func() error { return s.update(func(*bbolt.Tx) error { return nil }) }) == nil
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

// recheckSoon makes up for a skipped check once the node has started.
func (s *Store) recheckSoon() {
	s.unchecked.Store(true)
	s.wg.Go(func() {
		select {
		case <-s.run.Done():
		case <-time.After(recheckAfter):
			_ = s.recheck() // damage poisons the store, and so is reported
		}
	})
}

// recheck checks the structure if Open has not.
func (s *Store) recheck() error {
	if !s.unchecked.Load() {
		return nil
	}
	return s.view(func(tx *bbolt.Tx) error {
		size, root := uint64(s.pageSize), uint64(tx.Cursor().Bucket().Root())
		err := boltfile.CheckTree(untilClosed{s}, size, uint64(tx.Size())/size, root)
		if err == nil {
			s.unchecked.Store(false)
		}
		return asCorrupt(err)
	})
}

// untilClosed reads the database's file, and fails once Close has begun.
type untilClosed struct{ s *Store }

func (r untilClosed) ReadAt(b []byte, offset int64) (int, error) {
	if r.s.run.Err() != nil {
		return 0, ErrClosed
	}
	return r.s.file.ReadAt(b, offset)
}
