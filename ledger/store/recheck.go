package store

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"go.etcd.io/bbolt"

	"xinqiao/ledger/internal/boltfile"
)

const (
	recheckAfter = 30 * time.Second
	// The check's transaction keeps freed pages from being reused, and blocks a writer that outgrows bbolt's mapping.
	// So the check yields only while it holds back fewer bytes than maxPinned, in a file smaller than maxYielding.
	maxPinned   = 256 << 20
	maxYielding = initialMapping / 2
)

// deferredCheck is the check of a large database's structure that follows Open.
type deferredCheck struct {
	sync.Mutex      // taken after Store.sealing
	due        bool // it has not succeeded yet

	// After a crash, until the free pages are reclaimed:
	crashPages uint64    // the size of the database at the crash
	crashed    *bbolt.Tx // its tree; while this is open, bbolt overwrites none of those pages
}

func (c *deferredCheck) release() {
	if c.crashed != nil {
		_ = c.crashed.Rollback() // it is read-only
		c.crashed = nil
	}
}

// recheckSoon runs recheck in the background. After a crash it starts at once, because the file grows until it ends.
func (s *Store) recheckSoon() {
	delay := recheckAfter
	if s.deferred.crashed != nil {
		delay = 0
	}
	s.wg.Go(func() {
		select {
		case <-s.run.Done():
		case <-time.After(delay):
			s.crash("store-before-recheck")
			_ = s.recheck() // a failure poisons the store, and so is reported
		}
	})
}

// recheck runs the deferred check if it is due.
func (s *Store) recheck() (err error) {
	c := &s.deferred
	c.Lock()
	defer c.Unlock()
	if !c.due {
		return nil
	}
	var unused []uint64
	check := func(tx *bbolt.Tx, pages uint64) (err error) {
		file := untilClosed{s, s.yield != nil && tx.Size() < maxYielding}
		unused, err = boltfile.CheckTree(file, uint64(s.pageSize), pages, uint64(tx.Cursor().Bucket().Root()))
		return asCorrupt(err)
	}
	if c.crashed == nil {
		err = s.view(func(tx *bbolt.Tx) error { return check(tx, uint64(tx.Size())/uint64(s.pageSize)) })
	} else if err = check(c.crashed, c.crashPages); err == nil {
		c.release()
		err = s.reclaim(unused)
	} else if !errors.Is(err, errClosed) {
		err = s.poison(err)
	}
	if err == nil {
		c.due = false
		_ = os.Remove(attemptsPath(s.path)) // at worst a later Open is slower
	}
	return err
}

// reclaim frees the pages that were unused at the crash. bbolt reads its freelist only when it opens a file, so all
// transactions wait while the database is reopened.
func (s *Store) reclaim(unused []uint64) error {
	for _, lock := range []sync.Locker{&s.snapshots, &s.turn, &s.reopening} {
		lock.Lock()
		defer lock.Unlock()
	}
	if err := s.Err(); err != nil {
		return err
	}
	last, err := s.storeFreelist()
	if err == nil {
		err = errors.Join(asCorrupt(boltfile.ExtendFreelist(s.file, unused)), s.db.Close())
	}
	if err == nil {
		err = s.openDatabase()
	}
	if err == nil {
		err = s.db.View(func(tx *bbolt.Tx) error {
			if tx.ID() != last+1 { // the file was unlocked for a moment
				return errors.New("another process has changed or replaced the file")
			}
			return nil
		})
	}
	if err != nil {
		return s.poison(fmt.Errorf("reclaim free pages: %w", err))
	}
	s.deferred.crashPages = 0
	return nil
}

// untilClosed reads the database's file, and fails once Close has begun.
type untilClosed struct {
	s      *Store
	yields bool
}

func (r untilClosed) ReadAt(b []byte, offset int64) (int, error) {
	if r.yields && r.s.db.Stats().PendingPageN*r.s.pageSize < maxPinned {
		r.s.yield(r.s.run)
	}
	if r.s.run.Err() != nil {
		return 0, errClosed
	}
	return r.s.file.ReadAt(b, offset)
}
