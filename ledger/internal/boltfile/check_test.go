package boltfile

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"
)

const testPage = 1024

// sample returns a database with branches, overflow pages, free pages, and inline and nested buckets.
func sample(t testing.TB, noFreelist bool) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "db")
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{PageSize: testPage, NoSync: true, NoFreelistSync: noFreelist})
	if err != nil {
		t.Fatal(err)
	}
	var size int64
	for i := range 120 {
		err = errors.Join(err, db.Update(func(tx *bbolt.Tx) error {
			outer, err := tx.CreateBucketIfNotExists([]byte("outer"))
			if err != nil {
				return err
			}
			inner, err := outer.CreateBucketIfNotExists(fmt.Append(nil, "inner", i%2))
			if err != nil {
				return err
			}
			return errors.Join(outer.Put(fmt.Append(nil, i), make([]byte, 40+i/119*3000)),
				inner.Put(fmt.Append(nil, i%2*i), make([]byte, 20)), outer.Delete(fmt.Append(nil, i/3)))
		}))
	}
	err = errors.Join(err, db.View(func(tx *bbolt.Tx) error { size = tx.Size(); return nil }), db.Close())
	file, readErr := os.ReadFile(path)
	if err = errors.Join(err, readErr); err != nil {
		t.Fatal(err)
	}
	return file[:size]
}

func check(file []byte) error { return Check(bytes.NewReader(file), int64(len(file))) }

// useIfValid fails unless Check rejects the file or bbolt can read and write it. A miss crashes the test.
func useIfValid(t *testing.T, dir string, file []byte) (valid bool) {
	t.Helper()
	if err := check(file); err != nil {
		if !errors.Is(err, ErrStructure) {
			t.Fatal(err)
		}
		return false
	}
	path := filepath.Join(dir, "db")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true, NoGrowSync: true, NoFreelistSync: true})
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		tx.Inspect()
		_, err := tx.CreateBucket([]byte("new bucket"))
		return err
	})
	if err = errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	return true
}

func TestCheck(t *testing.T) {
	t.Parallel()
	for _, noFreelist := range []bool{false, true} {
		file, dir := sample(t, noFreelist), t.TempDir()
		if !useIfValid(t, dir, file) {
			t.Fatalf("intact file: %v", check(file))
		}
		for size := 0; size < len(file); size += 100 {
			if useIfValid(t, dir, file[:size]) {
				t.Errorf("accepted %d of %d bytes", size, len(file))
			}
		}
		rejected := 0
		for page := 0; page < len(file); page += testPage {
			for at := page; at < page+80; at++ {
				damaged := bytes.Clone(file)
				damaged[at] ^= 0x41
				if !useIfValid(t, dir, damaged) {
					rejected++
				}
			}
		}
		if rejected == 0 {
			t.Error("no changed byte was noticed")
		}
	}
}

func FuzzCheck(f *testing.F) {
	files := map[bool][]byte{false: sample(f, false), true: sample(f, true)}
	f.Add(true, uint16(2*testPage), []byte{0xff})
	f.Add(false, uint16(0), make([]byte, testPage))
	f.Fuzz(func(t *testing.T, noFreelist bool, at uint16, patch []byte) {
		damaged := bytes.Clone(files[noFreelist])
		copy(damaged[int(at)%len(damaged):], patch)
		useIfValid(t, t.TempDir(), damaged)
	})
}
