package demo

import (
	"testing"
	"time"

	"xinqiao/exchange"
)

// Whatever the date, the history lies between the network's founding and the tour, and leaves the centre a day to
// record the complaints.
func TestHistoryFitsAnyDate(t *testing.T) {
	t.Parallel()
	first := time.Date(2026, time.January, 1, 0, 0, 1, 0, exchange.Zone())
	for month := range 14 {
		start := first.AddDate(0, month, []int{0, -1, 8}[month%3])
		h, err := (&story{start: start}).planHistory()
		if err != nil {
			t.Fatal(err)
		}
		from := h.events[0].at
		to := h.events[len(h.events)-1].at
		if !from.After(monthStart(start, -2)) || !to.Before(start) {
			t.Errorf("on %s, the history runs from %s to %s", start, from, to)
		}
		if gap := h.last[2].Sub(h.last[1]); gap < 48*time.Hour {
			t.Errorf("on %s, the complaints have %s to reach the ledger", start, gap)
		}
	}
}
