package misuse

import (
	"testing"
	"time"
)

func TestTopicsKeepSingleMarksInFixedMemory(t *testing.T) {
	const count = 200_000
	list := topics{windows: cache[topic, window]{limit: maxTopics}}
	add := func(name, row uint64) (marks int) {
		list.update(topic{actor: 1, key: name}, func(w *window) {
			w.add(mark{Evidence{Row: row, Time: int64(row)}, row, 1}, time.Hour)
			marks = len(w.marks)
		})
		return marks
	}
	for i := range uint64(count) {
		add(i, i)
	}
	if n := len(list.windows.recent); n > 0 {
		t.Errorf("%d topics with one mark have a window", n)
	}
	for i := uint64(count - 20_000); i < count; i++ {
		if marks := add(i, count+i); marks != 2 {
			t.Fatalf("topic %d has %d marks, want 2", i, marks)
		}
	}
	if marks := add(0, 2*count); marks != 1 {
		t.Errorf("the oldest topic has %d marks, want 1", marks)
	}
}
