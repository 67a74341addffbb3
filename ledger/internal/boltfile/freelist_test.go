package boltfile

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"
)

// recorded is a file that counts reads, and keeps what a crash in or after each write would leave.
type recorded struct {
	*os.File
	reads    int
	unsynced bool
	images   [][]byte
}

func record(t *testing.T, content []byte) *recorded {
	f, err := os.Create(filepath.Join(t.TempDir(), "db"))
	if err == nil {
		_, err = f.Write(content)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return &recorded{File: f}
}

func (f *recorded) ReadAt(b []byte, offset int64) (int, error) {
	f.reads++
	return f.File.ReadAt(b, offset)
}

func (f *recorded) WriteAt(b []byte, offset int64) (n int, err error) {
	if f.unsynced {
		return 0, errors.New("the write could overtake the previous one")
	}
	f.unsynced = true
	for _, part := range [][]byte{b[:len(b)*3/4], b} {
		_, writeErr := f.File.WriteAt(part, offset)
		image, readErr := os.ReadFile(f.Name())
		f.images, err = append(f.images, image), errors.Join(err, writeErr, readErr)
	}
	return len(b), err
}

func (f *recorded) Sync() error { f.unsynced = false; return nil }

func (f *recorded) reclaim(pages uint64) error {
	m, err := newestMeta(f)
	if err != nil {
		return err
	}
	unused, err := CheckTree(f, m.pageSize, pages, m.root)
	if err != nil {
		return err
	}
	return ExtendFreelist(f, unused)
}

func TestReplaceFreelist(t *testing.T) {
	t.Parallel()
	for _, noFreelist := range []bool{false, true} {
		before := sample(t, noFreelist)
		f := record(t, before)
		pages, err := ResetFreelist(f, int64(len(before)), 10)
		if err != nil || f.reads != 2 {
			t.Fatalf("%d reads, want only the meta pages: %v", f.reads, err)
		}
		if err := f.reclaim(pages); err != nil {
			t.Fatal(err)
		}
		for i, image := range f.images {
			if !useIfValid(t, t.TempDir(), image) || !bytes.HasPrefix(image[2*testPage:], before[2*testPage:]) {
				t.Errorf("crash %d changes or breaks the database: %v", i, check(image))
			}
		}
		db, err := bbolt.Open(f.Name(), 0o600, nil)
		if err != nil {
			t.Fatal(err)
		}
		err = db.View(func(tx *bbolt.Tx) error {
			if grown := int(tx.Size()) - len(before); grown != 2*testPage {
				t.Errorf("grown by %d bytes, want only the two lists", grown)
			}
			for err := range tx.Check() { // each page is either reachable or free
				t.Error(err)
			}
			return nil
		})
		if err := errors.Join(err, db.Close()); err != nil {
			t.Fatal(err)
		}
	}
}

func FuzzReplaceFreelist(f *testing.F) {
	file := sample(f, false)
	m, _ := newestMeta(bytes.NewReader(file))
	f.Add(uint16(m.freelist*testPage+pageHeader), []byte{byte(m.root)}) // the old list names a page in use
	f.Add(uint16(m.root*testPage), []byte{0xff})
	f.Fuzz(func(t *testing.T, at uint16, patch []byte) {
		damaged := bytes.Clone(file)
		copy(damaged[int(at)%len(damaged):], patch)
		f := record(t, damaged)
		pages, err := ResetFreelist(f, int64(len(damaged)), 200)
		if err == nil {
			err = f.reclaim(pages)
		}
		if !errors.Is(err, ErrStructure) && (err != nil || check(f.images[len(f.images)-1]) != nil) {
			t.Errorf("the file is neither rejected nor valid: %v", err)
		}
	})
}
