package memo

import (
	"errors"
	"testing"
)

func TestTableKeepsWhatIsUsedWithinItsBudget(t *testing.T) {
	var table Table[int, int]
	computed := map[int]int{}
	get := func(key int) {
		t.Helper()
		got, err := Get(&table, key, func() (int, int, error) {
			computed[key]++
			return -key, budget / 10, nil
		})
		if got != -key || err != nil {
			t.Fatalf("key %d: %d, %v", key, got, err)
		}
	}
	for key := range 100 {
		get(0)
		get(key)
	}
	get(1)
	if held := len(table.recent) + len(table.older); computed[0] != 1 || computed[1] != 2 || held > 22 {
		t.Errorf("the busy key was computed %d times, an old one %d times; %d are held", computed[0], computed[1], held)
	}

	failure := errors.New("not yet")
	if _, err := Get(&table, -1, func() (int, int, error) { return 0, 0, failure }); !errors.Is(err, failure) {
		t.Errorf("a failure: %v", err)
	}
	get(-1)
}
