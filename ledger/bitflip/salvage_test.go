//go:build long

package bitflip

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/store"
)

// readVariable has this process call store.Read: path, bucket and direction.
const readVariable = "XINQIAO_BITFLIP_READ"

func readElsewhere(ctx context.Context, path, bucket string, back bool, w io.Writer) error {
	exe, err := os.Executable()
	if err != nil {
		return err
	}
	way := ""
	if back {
		way = "back"
	}
	cmd := exec.CommandContext(ctx, exe)
	// A process of the race detector sleeps for a second at its end, and there are hundreds.
	cmd.Env = append(os.Environ(), "GORACE=atexit_sleep_ms=0", readVariable+"="+path+"\n"+bucket+"\n"+way)
	cmd.Stdout = w
	err = cmd.Run()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return errors.Join(store.ErrCorrupt, err)
	}
	return err
}

// TestSalvage wrecks the pages of a database one by one, and has a new one made of what
// only this node had: each record is saved as it was, or told to be lost.
func TestSalvage(t *testing.T) {
	const records = 400
	path := filepath.Join(t.TempDir(), "whole.db")
	s, err := store.Open(path, store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	value := func(i int) []byte { return bytes.Repeat([]byte{byte(i), byte(i >> 8)}, 100) }
	var all []store.Record
	for i := range records {
		all = append(all, store.Record{Kind: store.KindBody, Key: fmt.Appendf(nil, "%06d", i), Value: value(i)})
	}
	cosigned := gm.Digest{4, 2}
	if err := errors.Join(s.Update(all), s.Put(store.KindOutbox, []byte("k"), []byte("v")), s.PutCosigned(42, cosigned), s.Close()); err != nil {
		t.Fatal(err)
	}
	size := trim(t, path)
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := readElsewhere(t.Context(), path, "", false, io.Discard); err != nil {
		t.Fatalf("untouched: %v", err)
	}
	random := rand.New(rand.NewPCG(*seed, 2))
	damaged, partly, forgotten := 0, 0, 0
	for page := int64(0); page < size/4096; page++ {
		wreck := filepath.Join(t.TempDir(), "ledger.db")
		bad := bytes.Clone(whole)
		for i := page * 4096; i < (page+1)*4096; i++ {
			bad[i] = byte(random.Uint32())
		}
		if err := os.WriteFile(wreck, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		if readElsewhere(t.Context(), wreck, "", false, io.Discard) == nil {
			continue // a free page
		}
		damaged++
		saved, err := store.Rebuild(t.Context(), wreck, "", readElsewhere)
		if err != nil {
			t.Fatalf("page %d: %v", page, err)
		}
		kept := recordsOf(t, wreck, value, cosigned, saved.Cosigned)
		if lost := lostOf(saved, store.KindBody); !lost.Unknown && kept+int(lost.Records) != records {
			t.Errorf("page %d: %d records are there and %+v are said to be lost, of %d", page, kept, lost, records)
		}
		if kept > 0 && kept < records {
			partly++
		}
		if !saved.Cosigned {
			forgotten++
			if lost := lostOf(saved, "mark"); lost == (store.Loss{}) {
				t.Errorf("page %d: what was cosigned is gone and not said to be lost", page)
			}
		}
		if b, err := os.ReadFile(filepath.Join(saved.Aside, "ledger.db")); err != nil || !bytes.Equal(b, bad) {
			t.Errorf("page %d: the damaged file is not kept: %v", page, err)
		}
	}
	t.Logf("%d pages wrecked; of %d of them a part of the records was saved, with %d what was cosigned is lost", damaged, partly, forgotten)
	if partly == 0 || forgotten == 0 || forgotten == damaged {
		t.Errorf("the test shows little")
	}
}

func lostOf(saved store.Saved, kind string) store.Loss {
	for _, l := range saved.Lost {
		if l.Kind == kind {
			return l
		}
	}
	return store.Loss{}
}

// recordsOf counts the bodies of a store, which are as they were written.
func recordsOf(t *testing.T, path string, value func(int) []byte, cosigned gm.Digest, remembers bool) (n int) {
	t.Helper()
	s, err := store.Open(path, store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	err = s.Each(store.KindBody, func(key, got []byte) error {
		var i int
		if _, err := fmt.Sscanf(string(key), "%06d", &i); err != nil || !bytes.Equal(got, value(i)) {
			t.Errorf("record %s is another", key)
		}
		n++
		return nil
	})
	if err != nil {
		t.Error(err)
	}
	if size, root, err := s.Cosigned(); err != nil || remembers != (size == 42 && root == cosigned) {
		t.Errorf("cosigned: %d, %v", size, err)
	}
	return n
}
