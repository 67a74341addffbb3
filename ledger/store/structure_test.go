package store

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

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
