//go:build long && !race

package envelope

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"xinqiao/crypto/gm"
)

// TestTenThousandChanges: of 10,000 random changes of one byte, none is accepted.
// The seed is fixed, so that a failure comes again.
func TestTenThousandChanges(t *testing.T) {
	t.Parallel()
	a, b := newHolder(t, gm.Emmansun()), newHolder(t, gm.Emmansun())
	short, long := text(1000), text(chunkSize+500)
	envelopes := [][]byte{seal(t, []byte("case 7"), short, a, b), seal(t, []byte("case 7"), long, a, b)}
	for i, want := range [][]byte{short, long} {
		if got, err := a.open([]byte("case 7"), envelopes[i]); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("unchanged: %v", err)
		}
	}
	r := rand.New(rand.NewPCG(20261101, 1))
	for i := range 10_000 {
		sealed := envelopes[0]
		if i%10 == 0 {
			sealed = envelopes[1]
		}
		at, by := r.IntN(len(sealed)), byte(1+r.IntN(255))
		bad := bytes.Clone(sealed)
		bad[at] ^= by
		got, err := a.open([]byte("case 7"), bad)
		if got != nil || !errors.Is(err, ErrOpen) && !errors.Is(err, ErrFormat) && !errors.Is(err, ErrNotRecipient) {
			t.Fatalf("change %d: byte %d of %d xor %#x: %d bytes, %v", i, at, len(sealed), by, len(got), err)
		}
	}
}
