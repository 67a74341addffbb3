package detect

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
)

// A Summary is what may leave the node of a flag. It names no operator and no entry: with a rule such as own-record or
// watch-listed, those would say whose data was read.
type Summary struct {
	ID      ledger.ID
	Dept    exchange.Dept
	Reasons []misuse.Reason // none until the flag is stored; valid only during the iteration
	Entries int
	Updated time.Time
}

// Summaries iterates over all flags. The loop's body must not block or call the Detector.
func (d *Detector) Summaries(yield func(Summary) bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, f := range d.flags {
		s := Summary{ID: f.ID, Dept: f.Actor.Dept, Entries: len(f.Rows), Updated: fromMillis(f.Updated)}
		if !d.unsaved[f] {
			s.Reasons = f.Reasons
		}
		if !yield(s) {
			return
		}
	}
}
