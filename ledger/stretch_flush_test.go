package ledger

import (
	"errors"
	"testing"
	"testing/synctest"
)

func TestStretchRequestsAFlush(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.order("new", FeatureRounds.Enable())
		n := w.leader()
		for _, want := range []error{ErrNotFound, nil} {
			if _, err := n.Stretch(n.Size()-1, n.Size(), 1); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
			synctest.Wait()
		}
	})
}
