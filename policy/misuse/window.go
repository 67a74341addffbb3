package misuse

import (
	"slices"
	"time"
)

const (
	maxMarks = 4096 // in one window; the oldest leave first
	// indexFrom is the length from which a window indexes its keys. Most windows hold one application.
	indexFrom = 16
)

// A mark is an event in a window, with the key that the window counts.
type mark struct {
	Evidence
	key   uint64
	actor uint64
}

// A window holds the events of a sliding period and counts their distinct keys.
type window struct {
	marks    []mark
	counts   map[uint64]int // by key; nil until the window has grown to indexFrom
	distinct int
	reported int // length of the prefix of marks that a finding has listed
}

// add moves the window to the time of m and adds m. It reports false for a late event that the window has passed.
func (w *window) add(m mark, span time.Duration) bool {
	if n := len(w.marks); n > 0 && w.marks[n-1].Time-m.Time >= span.Milliseconds() {
		return false
	}
	w.expire(m.Time, span)
	if len(w.marks) == maxMarks {
		w.dropOldest()
	}
	w.push(m)
	return true
}

func (w *window) expire(now int64, span time.Duration) {
	for len(w.marks) > 0 && now-w.marks[0].Time >= span.Milliseconds() {
		w.dropOldest()
	}
}

func (w *window) push(m mark) {
	if w.counts == nil && len(w.marks) >= indexFrom {
		w.counts = map[uint64]int{}
		for _, earlier := range w.marks {
			w.counts[earlier.key]++
		}
	}
	if !w.has(m.key) {
		w.distinct++
	}
	if w.counts != nil {
		w.counts[m.key]++
	}
	w.marks = append(w.marks, m)
}

func (w *window) has(key uint64) bool {
	if w.counts != nil {
		return w.counts[key] > 0
	}
	return slices.ContainsFunc(w.marks, func(m mark) bool { return m.key == key })
}

// shared reports whether the window has the events of several actors.
func (w *window) shared() bool {
	return slices.ContainsFunc(w.marks, func(m mark) bool { return m.actor != w.marks[0].actor })
}

func (w *window) dropOldest() {
	key := w.marks[0].key
	w.marks, w.reported = w.marks[1:], max(w.reported-1, 0)
	if w.counts != nil {
		if w.counts[key]--; w.counts[key] == 0 {
			delete(w.counts, key)
		}
	}
	if !w.has(key) {
		w.distinct--
	}
	if len(w.marks) == 0 {
		*w = window{}
	}
}

// report returns the events that no finding has listed yet, and the latest one that was listed.
func (w *window) report() (fresh []Evidence, continues *Evidence) {
	if w.reported > 0 {
		continues = new(w.marks[w.reported-1].Evidence)
	}
	for _, m := range w.marks[w.reported:] {
		fresh = append(fresh, m.Evidence)
	}
	w.reported = len(w.marks)
	return fresh, continues
}

// forget removes the events of the given rows.
func (w *window) forget(rows map[uint64]bool) {
	if !slices.ContainsFunc(w.marks, func(m mark) bool { return rows[m.Row] }) {
		return
	}
	var kept window
	for i, m := range w.marks {
		if rows[m.Row] {
			continue
		}
		kept.push(m)
		if i < w.reported {
			kept.reported++
		}
	}
	*w = kept
}
