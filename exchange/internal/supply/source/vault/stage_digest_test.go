package vault

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source/attachment"
)

// TestStagedFileIsWhatIsStored: the vault describes and stores the chunks that are on the disk, whoever staged them and
// however often. It hashes an undisturbed upload only as it arrives.
func TestStagedFileIsWhatIsStored(t *testing.T) {
	t.Parallel()
	keys, err := keyring.Generate(gm.Emmansun())
	if err != nil {
		t.Fatal(err)
	}
	id, item := [16]byte{1}, exchange.Item("civil/scan")
	subject := exchange.Subject{Kind: exchange.Person, ID: "990102199403120020"}
	first := make([]byte, exchange.PieceSize)
	copy(first, "%PDF-1.7\n")
	last, wrong := []byte("the end"), []byte("THE END")
	want := partOf("application/pdf", slices.Concat(first, last))
	type staging struct {
		host, n int
		chunk   []byte
	}
	for name, tc := range map[string]struct {
		steps  []staging
		rehash bool
	}{
		"undisturbed":                {steps: []staging{{0, 0, first}, {0, 1, last}}},
		"begun again":                {steps: []staging{{0, 0, first}, {0, 1, wrong}, {0, 0, first}, {0, 1, last}}},
		"a chunk is sent twice":      {[]staging{{0, 0, first}, {0, 1, wrong}, {0, 1, last}}, true},
		"continued after a restart":  {[]staging{{1, 0, first}, {0, 1, last}}, true},
		"replaced by the other host": {[]staging{{0, 0, first}, {0, 1, wrong}, {1, 1, last}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			var counts gm.Counts
			var hosts [2]*Vault
			for i := range hosts {
				if hosts[i], err = Open(dir, keys, gm.Count(gm.Emmansun(), &counts)); err != nil {
					t.Fatal(err)
				}
			}
			for _, s := range tc.steps {
				if err := hosts[s.host].Stage(id, s.n, s.chunk); err != nil {
					t.Fatal(err)
				}
			}
			v := hosts[0]
			staged := v.Staged(id, 2)
			before := counts.HashedBytes.Load()
			if got, err := v.Describe(staged); err != nil || got != want {
				t.Fatalf("described as %+v, %v", got, err)
			}
			if err := v.PlacePart(subject, item, want, v.Staged(id, 2)); err != nil {
				t.Fatal(err)
			}
			if hashed := counts.HashedBytes.Load() - before; (hashed >= exchange.PieceSize) != tc.rehash {
				t.Errorf("%d bytes were hashed after the last chunk", hashed)
			}
			e := gm.Emmansun()
			hashes := [2]gm.Digest{e.Sum(first), e.Sum(last)}
			for n, chunk := range [][]byte{first, last, slices.Concat(hashes[0][:], hashes[1][:])} {
				if got, err := v.Piece(subject, item, want, n); err != nil || !bytes.Equal(got, chunk) {
					t.Errorf("piece %d differs: %v", n, err)
				}
			}
			other := partOf("application/pdf", slices.Concat(first, wrong))
			if err := v.PlacePart(subject, item, other, v.Staged(id, 2)); !errors.Is(err, attachment.ErrInvalid) {
				t.Errorf("stored under another description: %v", err)
			}
			damageInPlace(t, v, id)
			if err := v.PlacePart(subject, item, want, v.Staged(id, 2)); !errors.Is(err, lookup.ErrDamaged) {
				t.Errorf("a damaged chunk: %v", err)
			}
		})
	}
}

// damageInPlace flips a bit of an upload's second chunk as a failing disk would, without changing the file's time.
func damageInPlace(t *testing.T, v *Vault, id [16]byte) {
	t.Helper()
	path, _, errPlace := v.stagePlace(id, 1)
	info, errStat := os.Stat(path)
	sealed, errRead := os.ReadFile(path)
	if err := errors.Join(errPlace, errStat, errRead); err != nil {
		t.Fatal(err)
	}
	sealed[len(sealed)-gm.TagSize-1] ^= 1
	errWrite := os.WriteFile(path, sealed, 0o600)
	if err := errors.Join(errWrite, os.Chtimes(path, info.ModTime(), info.ModTime())); err != nil {
		t.Fatal(err)
	}
}
