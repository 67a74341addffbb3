package database

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/internal/realtime"
)

// The sample and the controls cost one lookup for each subject, so their time is bounded. A comparison that has run
// out of time has not passed.

// A budget bounds the lookups of other subjects that one response causes.
type budget struct {
	start    realtime.Stopwatch
	needed   int           // lookups without which the comparison is unfinished
	patience time.Duration // for those
	spare    time.Duration // until which further ones are made
}

// newBudget gives the needed lookups half of the caller's time, which leaves some to scan again.
func newBudget(ctx context.Context, needed int, spare time.Duration) budget {
	deadline, _ := ctx.Deadline()
	return budget{start: realtime.Start(), needed: needed, patience: realtime.Until(deadline) / 2, spare: spare}
}

// allows reports whether there is time for another lookup. There always is for the first.
func (b budget) allows(done int) bool {
	elapsed := b.start.Elapsed()
	return done == 0 || elapsed < b.spare || done < b.needed && elapsed < b.patience
}

// latencies are the durations of the lookups that a scan has made for one comparison, in ascending order.
type latencies []time.Duration

func (p *latencies) add(took time.Duration) {
	at, _ := slices.BinarySearch(*p, took)
	*p = slices.Insert(*p, at, took)
}

// allows reports whether the lookups so far would usually take less than limit. It goes by their median, because a
// server that stalls once must not weaken the comparison until the next scan.
func (p latencies) allows(limit time.Duration) bool {
	const fewest = 3
	return len(p) < fewest || p[len(p)/2]*time.Duration(len(p)) < limit
}

// unfinished returns the result of a comparison that has not made the lookups that it needs. The hold starts a new
// scan. If a scan has found the database too slow, a state query stands in for the comparison: see CheckTotals.
func (q *query) unfinished(s *scan) error {
	if s.slow && q.State != "" {
		return nil
	}
	return source.Heldf(
		"the database is too slow to check in time whether other subjects have changed since the last scan: " +
			"add an index for the lookup, raise the source's within, or give the item a state query")
}
