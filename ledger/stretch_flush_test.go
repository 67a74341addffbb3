package ledger

import "testing"

func TestStretchWaitsForAFlush(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.order("new", Feature06.Enable())
		n := w.leader()
		if n.Stats().Flushed == n.Size() {
			t.Fatal("the last entry is on disk already")
		}
		if _, err := n.Stretch(n.Size()-1, n.Size(), 1); err != nil {
			t.Error(err)
		}
	})
}
