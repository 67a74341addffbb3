package store

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"go.etcd.io/bbolt"
)

func noError(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// crashedStore returns a large store as a crash leaves it. About the given numbers of its pages are used and free.
func crashedStore(t testing.TB, used, free int) (path string) {
	path = filepath.Join(t.TempDir(), "ledger.db")
	s, err := Open(path, Options{})
	noError(t, err)
	value := make([]byte, s.pageSize*2/5)
	for _, deleting := range []bool{false, true} {
		for from, end := 0, 2*(used+free); from < end; from += 4096 {
			noError(t, s.update(func(tx *bbolt.Tx) (err error) {
				for i := from; i < min(from+4096, end) && err == nil; i++ {
					if key := be64(uint64(i)); !deleting {
						err = putCounted(tx, bucketOf(KindBody), key, value)
					} else if i/2%10*(used+free) < 10*free { // scattered
						err = remove(tx, bucketOf(KindBody), key)
					}
				}
				return err
			}))
		}
	}
	size := s.Stats().Bytes
	noError(t, closeAsCrash(s), os.Truncate(path, max(size, markFrom)))
	return path
}

func closeAsCrash(s *Store) error {
	s.markFrom = 0
	return s.Close()
}

// openPaused opens a store whose deferred check runs only when the test calls it.
func openPaused(t testing.TB, path string) *Store {
	t.Helper()
	opened := make(chan *Store, 1)
	s, err := Open(path, Options{Crash: func(point string) {
		if point == "store-before-recheck" {
			<-(<-opened).run.Done()
		}
	}})
	noError(t, err)
	opened <- s
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// checkPages fails unless each page is either reachable or free.
func checkPages(t *testing.T, s *Store) {
	t.Helper()
	noError(t, s.view(func(tx *bbolt.Tx) (all error) {
		for err := range tx.Check() {
			all = errors.Join(all, err)
		}
		return all
	}))
}

func TestCrashStartOverwritesNothingUntilChecked(t *testing.T) {
	t.Parallel()
	path := crashedStore(t, 500, 500)
	s := openPaused(t, path)
	oldPages := func() []byte {
		b := make([]byte, (int(s.deferred.crashPages)-2)*s.pageSize)
		_, err := s.file.ReadAt(b, int64(2*s.pageSize))
		noError(t, err)
		return b
	}
	before := oldPages()
	for i := range uint64(50) {
		noError(t, s.Put(KindBody, []byte("key"), be64(i)))
	}
	if !bytes.Equal(before, oldPages()) {
		t.Error("a page from before the crash was overwritten")
	}
	if free := s.Stats().FreePages; free > sparePages+100 {
		t.Errorf("%d free pages: Open has scanned the file", free)
	}
	if pending := s.databaseStats().PendingPageN; pending > 50 {
		t.Errorf("%d pending pages: commits do not reuse the spare ones", pending)
	}

	var users sync.WaitGroup
	for user := range byte(3) {
		users.Go(func() {
			for i := range byte(20) {
				key := []byte{'u', user, i}
				putErr := s.Put(KindBody, key, key)
				got, err := s.get(bucketOf(KindBody), key)
				err = errors.Join(putErr, err, s.Snapshot(func(Record) error { return nil }))
				if err != nil || !bytes.Equal(got, key) || s.Stats().Failed {
					t.Errorf("during the check: %q, %v", got, err)
				}
			}
		})
	}
	err := s.recheck()
	users.Wait()
	_, checkErr := s.Check()
	noError(t, err, checkErr)
	checkPages(t, s)
	if _, err := Open(path, Options{LockTimeout: 1}); !errors.Is(err, ErrLocked) {
		t.Errorf("the reopened file is not locked: %v", err)
	}
	noError(t, s.Close())
	if s = openPaused(t, path); s.deferred.crashed != nil {
		t.Error("Close left no mark")
	}
	checkPages(t, s)
}

func TestUnfinishedChecksAreBounded(t *testing.T) {
	t.Parallel()
	path := crashedStore(t, 50, 50)
	for attempt := range maxAttempts {
		s := openPaused(t, path)
		if s.deferred.crashed == nil {
			t.Fatalf("start %d scanned the file or trusted an incomplete freelist", attempt)
		}
		noError(t, s.Close())
	}
	s := openPaused(t, path)
	checkPages(t, s)
	noError(t, s.recheck(), closeAsCrash(s))
	if openPaused(t, path).deferred.crashed == nil {
		t.Error("a completed check did not reset the count")
	}
}

func TestBoundedFileKeepsItsFreePages(t *testing.T) {
	t.Parallel()
	s, err := Open(crashedStore(t, 50, 50), Options{MaxBytes: markFrom})
	noError(t, err)
	checkPages(t, s)
	noError(t, s.Close())
}

func TestRotIsFoundAfterCrashStart(t *testing.T) {
	t.Parallel()
	path, leaf, _ := closedInGoodOrder(t)
	flipBit(t, path, leaf, 0)
	noError(t, os.Remove(markPath(path)), os.Truncate(path, markFrom))
	failed := make(chan error, 1)
	s, err := Open(path, Options{OnFailure: func(err error) { failed <- err }})
	noError(t, err) // it has not read the page
	if err := <-failed; !errors.Is(err, ErrCorrupt) || s.Close() != nil {
		t.Errorf("the store failed with %v", err)
	}
	for range 2 {
		if _, err := Open(path, Options{}); !errors.Is(err, ErrCorrupt) {
			t.Fatalf("opening it again: %v", err)
		}
	}
}

func TestFileReplacedBeforeReclaim(t *testing.T) {
	t.Parallel()
	path := crashedStore(t, 50, 50)
	s := openPaused(t, path)
	noError(t, os.Remove(path))
	if err := s.recheck(); !errors.Is(err, ErrPoisoned) {
		t.Errorf("the store continues on another file: %v", err)
	}
}
