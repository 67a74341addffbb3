package diskmap

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"xinqiao/crypto/gm"
)

func unwrapped(key []byte) ([]byte, error) { return key, nil }

func saved(t testing.TB) []byte {
	var b bytes.Buffer
	if err := built(t, filled(t, t.TempDir())).Save(&b, gm.Emmansun(), unwrapped, "canary"); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// loadsWhole reports whether all of a saved map can be read. It fails the test if anything is read wrongly.
func loadsWhole(t *testing.T, dir string, data []byte) bool {
	path := filepath.Join(dir, "map")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	defer os.Remove(path)
	var metadata string
	m, err := Load(path, gm.Emmansun(), unwrapped, &metadata)
	if err != nil {
		return false
	}
	defer m.Close()
	whole := true
	for i := range entries {
		if got, err := find(m, fmt.Sprint("canary", i)); errors.Is(err, ErrStorage) {
			whole = false
		} else if !slices.Equal(got, []string{"canary"}) || metadata != "canary" {
			t.Fatalf("entry %d: %q, %v, with metadata %q", i, got, err, metadata)
		}
	}
	return whole
}

func TestSavedMap(t *testing.T) {
	data, dir := saved(t), t.TempDir()
	if !loadsWhole(t, dir, data) || bytes.Contains(data, []byte("canary")) {
		t.Fatal("the map is unreadable, or stored in clear")
	}
	for at := range data {
		flipped := bytes.Clone(data)
		flipped[at] ^= 1 << (at % 8)
		if loadsWhole(t, dir, flipped) || loadsWhole(t, dir, data[:at]) || loadsWhole(t, dir, data[at+1:]) {
			t.Fatalf("damage at byte %d was not noticed", at)
		}
	}
}

func FuzzLoad(f *testing.F) {
	data := saved(f)
	f.Add(uint16(8), []byte{0xff, 0xff, 0xff, 0xff, 0, 0, 0, 16})
	f.Fuzz(func(t *testing.T, cut uint16, tail []byte) {
		loadsWhole(t, t.TempDir(), slices.Concat(data[:max(0, len(data)-int(cut))], tail))
	})
}
