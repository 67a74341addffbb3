package vault

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source/attachment"
)

// TestStage: what has come of a file lies sealed, each piece in its place, until it is deleted.
func TestStage(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	keys, err := keyring.Generate(e)
	if err != nil {
		t.Fatal(err)
	}
	v, err := Open(t.TempDir(), keys, e)
	if err != nil {
		t.Fatal(err)
	}
	if err := v.Stage([16]byte{1}, 0, []byte("MZ\x90\x00")); !errors.Is(err, attachment.ErrInvalid) ||
		!exchange.Is(err, exchange.Invalid) {
		t.Errorf("a program: %v", err)
	}
	scan := append([]byte("%PDF-1.7\n"), bytes.Repeat([]byte("scan "), exchange.PieceSize/4)...)
	for n := range 2 {
		if err := v.Stage([16]byte{1}, n, scan[n*exchange.PieceSize:min(len(scan), (n+1)*exchange.PieceSize)]); err != nil {
			t.Fatal(err)
		}
	}
	want := partOf("application/pdf", scan)
	if p, err := v.Describe(v.Staged([16]byte{1}, 2)); err != nil || p != want {
		t.Errorf("%+v, %v", p, err)
	}
	if _, err := v.Describe(v.Staged([16]byte{2}, 2)); !exchange.Is(err, exchange.Invalid) {
		t.Errorf("what never came: %v", err)
	}
	files, err := filepath.Glob(filepath.Join(v.dir.Path("."), "*"+suffixStage))
	if err != nil || len(files) != 2 {
		t.Fatalf("%v: %v", files, err)
	}
	for _, name := range files {
		if sealed, err := os.ReadFile(name); err != nil || bytes.Contains(sealed, []byte("scan scan")) {
			t.Errorf("a piece lies in the clear: %v", err)
		}
	}
	if err := errors.Join(os.Rename(files[0], files[0]+"x"), os.Rename(files[1], files[0]), os.Rename(files[0]+"x", files[1])); err != nil {
		t.Fatal(err)
	}
	if _, err := v.Describe(v.Staged([16]byte{1}, 2)); !errors.Is(err, lookup.ErrDamaged) {
		t.Errorf("swapped pieces: %v", err)
	}
	if err := v.Unstage([16]byte{1}, 3); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(v.dir.Path(".")); err != nil || len(left) != 0 {
		t.Errorf("%d files stay: %v", len(left), err)
	}
}
