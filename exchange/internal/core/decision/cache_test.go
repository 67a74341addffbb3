package decision

import (
	"errors"
	"sync"
	"testing"

	"xinqiao/ledger"
)

// TestUnreadableFactsAreReadOnce: whoever publishes what does not read costs the others one
// reading, until something that it is read by has changed.
func TestUnreadableFactsAreReadOnce(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var c cache[int]
	n, bad := 0, errors.New("does not read")
	f := &ledger.Fact{Type: ledger.FactRules, Key: "minzheng", Version: 7, Active: true}
	for i, by := range [][2]uint64{{1, 1}, {1, 1}, {1, 2}, {2, 2}, {2, 2}} {
		v, err := parse(&mu, &c, f, by, func([]byte) (int, error) { n++; return 0, bad })
		if v != 0 || !errors.Is(err, bad) {
			t.Errorf("%d: %d, %v", i, v, err)
		}
	}
	if n != 3 {
		t.Errorf("read %d times for 3 sets of versions", n)
	}
}
