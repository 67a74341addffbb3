//go:build long && !race

package verify

import (
	"bytes"
	"maps"
	"sync"
	"testing"
)

// Whatever byte of a file inside changes, it is not proven, even in an archive
// that is packed anew with the right checksums.
func TestEveryFlippedByteOfAFileInsideIsNotProven(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	files, err := readZip(w.evidence(t))
	if err != nil {
		t.Fatal(err)
	}
	trust := w.trust()
	for name, content := range files {
		stride := 1
		if name == fileManifest {
			stride = 11 // each costs two signatures by the slow engine
		}
		each(t, len(content)/stride, func(n int) {
			i := n * stride
			changed := maps.Clone(files)
			changed[name] = bytes.Clone(content)
			changed[name][i] ^= 1 << (i % 8)
			if r, err := Run(WriteZip(changed), trust, nil); err == nil || r.Proven || reason(err) == "" {
				t.Errorf("%s, byte %d: proven %v, %v", name, i, r.Proven, err)
			}
		})
	}
}

// TestEveryFlippedByteOfAForkIsNotProven: no byte of a fork file can be changed unseen.
func TestEveryFlippedByteOfAForkIsNotProven(t *testing.T) {
	t.Parallel()
	w := forkWorld(t)
	b := encoded(t, w.fork(t, w.signed(t, lie(w.head(t, 7)), "gongan"), w.signed(t, w.head(t, w.tree.Size()), "gongan")))
	trust := w.trust()
	var wg sync.WaitGroup
	for worker := range 4 {
		wg.Go(func() {
			for i := worker; i < len(b); i += 4 {
				changed := bytes.Clone(b)
				changed[i] ^= 1
				if r, err := Run(changed, trust, nil); err == nil || r.Proven {
					t.Errorf("byte %d of %d can be changed", i, len(b))
				}
			}
		})
	}
	wg.Wait()
}
