package misuse

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// TestWindow compares a window with a plain list.
func TestWindow(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const span = 100
		var w window
		var list []mark
		var now int64
		listed := map[uint64]bool{}
		for row := range uint64(rapid.IntRange(1, 200).Draw(t, "events")) {
			now += rapid.Int64Range(0, 20).Draw(t, "pause")
			m := mark{Evidence{row, now}, rapid.Uint64Range(0, 25).Draw(t, "key"), 1}
			w.add(m, span*time.Millisecond)
			list = slices.DeleteFunc(append(list, m), func(m mark) bool { return now-m.Time >= span })
			switch rapid.IntRange(0, 9).Draw(t, "action") {
			case 0:
				gone := rapid.SampledFrom(list).Draw(t, "forgotten")
				w.forget(map[uint64]bool{gone.Row: true})
				list = slices.DeleteFunc(list, func(m mark) bool { return m == gone })
			case 1:
				var want []Evidence
				for _, m := range list {
					if !listed[m.Row] {
						want, listed[m.Row] = append(want, m.Evidence), true
					}
				}
				if got, _ := w.report(); !slices.Equal(got, want) {
					t.Fatalf("reported %v, want %v", got, want)
				}
			}
			keys := map[uint64]bool{}
			for _, m := range list {
				keys[m.key] = true
			}
			if w.distinct != len(keys) {
				t.Fatalf("%d distinct keys, want %d", w.distinct, len(keys))
			}
		}
	})
}

func TestMemoryIsBounded(t *testing.T) {
	var w window
	c := cache[uint64, int]{limit: 10}
	*c.use(0) = 7
	for i := range uint64(2 * maxMarks) {
		w.add(mark{key: i}, time.Hour)
		c.use(i)
		c.use(0)
	}
	if len(w.marks) != maxMarks || len(w.counts) != maxMarks {
		t.Errorf("the window has %d marks and %d keys", len(w.marks), len(w.counts))
	}
	if n := len(c.recent) + len(c.older); n > 20 || *c.find(0) != 7 {
		t.Errorf("the cache has %d keys, and %d under the one in use", n, *c.find(0))
	}
}
