package ledger

import (
	"errors"
	"testing"
	"time"

	"xinqiao/exchange"
)

// LeaderTerm implements termReporter.
func (n *node) LeaderTerm() uint64 {
	if !n.world.elections.Load() {
		return 1
	}
	return n.world.term.Load()
}

func TestOnlyALeaderWithTheWholeWaitIsSuspected(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		n := w.nodes["zhujian"]
		w.elections.Store(true)
		w.setFate(func(exchange.Dept, []byte) fate { return vanishes })
		for _, c := range []struct {
			name          string
			before, after uint64 // the leader's term
			want          uint64
		}{
			{"no leader", 0, 0, 0},
			{"a leader is elected", 0, 2, 0},
			{"the leader changes", 2, 3, 0},
			{"the new leader withholds", 3, 3, 1},
			{"the leader is lost", 3, 0, 0},
		} {
			w.term.Store(c.before)
			time.AfterFunc(giveUpAfter/2, func() { w.term.Store(c.after) })
			counted := n.Stats().GivenUp
			_, err := n.Append(t.Context(), ackEntry("zhujian", label(c.name), "minzheng"))
			if !errors.Is(err, ErrUndetermined) {
				t.Errorf("%s: %v", c.name, err)
			}
			if got := n.Stats().GivenUp - counted; got != c.want {
				t.Errorf("%s: %d entries count as withheld, want %d", c.name, got, c.want)
			}
		}
	})
}
