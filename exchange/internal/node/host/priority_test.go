package host

import (
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange/internal/core/priority"
	"xinqiao/ledger"
)

func TestPrioritize(t *testing.T) {
	access, view := ledger.Entry{Access: &ledger.Access{}}, ledger.Entry{Kind: ledger.KindView}
	for name, c := range map[string]struct {
		entry               ledger.VerifiedLeaf
		grown               uint64
		pauses, othersPause bool
	}{
		"new access":             {entry: ledger.VerifiedLeaf{Index: 10, Entry: access}, othersPause: true},
		"new audited read":       {entry: ledger.VerifiedLeaf{Index: 11, Entry: view}, grown: 1},
		"replay on an idle node": {entry: ledger.VerifiedLeaf{Index: 9, Entry: access}},
		"replay on a busy node":  {entry: ledger.VerifiedLeaf{Index: 9, Entry: access}, grown: 1, pauses: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			gate, verified := priority.NewGate(), uint64(10)
			deliver := prioritize(gate, func() uint64 { return verified })
			start := <-time.After(100 * time.Millisecond) // simulated; past the tasks' slice
			verified += c.grown
			deliver([]ledger.VerifiedLeaf{c.entry})
			delivered := time.Now()
			gate.Yield(t.Context())
			if own, others := delivered.Sub(start), time.Since(delivered); own > 0 != c.pauses || others > 0 != c.othersPause {
				t.Errorf("%s: the delivery paused for %v, and other tasks for %v", name, own, others)
			}
		})
	}
}
