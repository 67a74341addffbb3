package store

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"
)

func TestFileTruncatedWhileOpen(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "ledger.db")
	var failure error
	s, err := Open(path, Options{OnFailure: func(err error) { failure = err }})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(path, int64(2*os.Getpagesize())); err != nil {
		t.Fatal(err)
	}
	err = s.do(&write{apply: func(tx *bbolt.Tx) error { return put(tx, bucketMark, []byte("key"), nil) }})
	if !errors.Is(err, ErrCorrupt) || failure != err {
		t.Errorf("the write returned %v and reported %v", err, failure)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(path, Options{}); !errors.Is(err, ErrCorrupt) {
		t.Errorf("opening it again: %v", err)
	}
}

// closedInGoodOrder returns a marked store, the offset of a leaf page, and that of its freelist.
func closedInGoodOrder(t *testing.T) (path string, leaf, freelist int64) {
	path = filepath.Join(t.TempDir(), "ledger.db")
	s, err := Open(path, Options{})
	if err != nil {
		t.Fatal(err)
	}
	s.markFrom = 1
	if err := errors.Join(s.Put(KindBody, []byte("key"), make([]byte, 3000)), s.Close()); err != nil {
		t.Fatal(err)
	}
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, PreLoadFreelist: true})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	size := int64(db.Info().PageSize)
	err = db.View(func(tx *bbolt.Tx) error {
		leaf = int64(in(tx, "kv-"+KindBody).Root()) * size
		for id := 2; ; id++ {
			page, err := tx.Page(id)
			if page == nil || page.Type == "freelist" {
				freelist = int64(id) * size
				return err
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return path, leaf, freelist
}

// flipBit changes a file, and sets its modification time relative to the old one.
func flipBit(t *testing.T, path string, offset int64, later time.Duration) {
	info, statErr := os.Stat(path)
	b, err := os.ReadFile(path)
	if err = errors.Join(statErr, err); err == nil {
		b[offset] ^= 1
		err = errors.Join(os.WriteFile(path, b, 0o600), os.Chtimes(path, time.Time{}, info.ModTime().Add(later)))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestOpenAfterGoodClose(t *testing.T) {
	t.Parallel()
	path, _, _ := closedInGoodOrder(t)
	s, err := Open(path, Options{})
	if err != nil || !s.deferred.due {
		t.Fatalf("the check was not skipped: %v", err)
	}
	if _, err := s.Check(); errors.Join(err, s.Close()) != nil || s.deferred.due {
		t.Errorf("the check was not made up for: %v", err)
	}

	path, leaf, _ := closedInGoodOrder(t)
	flipBit(t, path, leaf, time.Second)
	if _, err := Open(path, Options{}); !errors.Is(err, ErrCorrupt) {
		t.Errorf("a file that was written to: %v", err)
	}

	path, _, freelist := closedInGoodOrder(t)
	flipBit(t, path, freelist+16, 0)
	if s, err := Open(path, Options{}); err == nil {
		if s.deferred.due {
			t.Error("a changed freelist was trusted")
		}
		_ = s.Close()
	}
}

func TestRotIsFoundInTheBackground(t *testing.T) {
	t.Parallel()
	path, leaf, _ := closedInGoodOrder(t)
	flipBit(t, path, leaf, 0)
	synctest.Test(t, func(t *testing.T) {
		failed := make(chan error, 1)
		s, err := Open(path, Options{OnFailure: func(err error) { failed <- err }})
		if err != nil {
			t.Fatal(err)
		}
		s.markFrom = 1
		if err := <-failed; !errors.Is(err, ErrCorrupt) || s.Close() != nil {
			t.Errorf("the store failed with %v", err)
		}
	})
	if _, err := Open(path, Options{}); !errors.Is(err, ErrCorrupt) {
		t.Errorf("opening it again: %v", err)
	}
}
