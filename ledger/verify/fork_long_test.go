//go:build long

package verify

import (
	"bytes"
	"sync"
	"testing"
)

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
