package store

import "time"

const (
	// A store counts as busy from busyGroup writes a transaction, on average, until it has none for busyFor.
	busyGroup = 1.5
	busyFor   = 100 * time.Millisecond
	// A busy store waits for more writers in steps, for as long as each step brings one.
	gatherStep  = 500 * time.Microsecond
	gatherSteps = 4
)

// A groupPacer delays the transactions of a busy store, so that more writers share their pages and fsyncs. A lone
// writer never waits. Store.turn protects it.
type groupPacer struct {
	size  float64       // moving average of the writes in a transaction
	took  time.Duration // the latest transaction; a wait must not cost more than the one that it saves
	ended time.Time
}

// gather returns when the next transaction should begin. queued returns the number of waiting writes.
func (p *groupPacer) gather(queued func() int) {
	if time.Since(p.ended) > busyFor {
		p.size = 1
	}
	seen := 0
	for step := 0; p.size > busyGroup && step < gatherSteps && queued() > seen; step++ {
		seen = queued()
		time.Sleep(min(gatherStep, p.took))
	}
}

// committed records a transaction that has just ended.
func (p *groupPacer) committed(writes int, began time.Time) {
	p.size += (float64(writes) - p.size) / 8
	p.ended = time.Now()
	p.took = p.ended.Sub(began)
}

func (s *Store) queued() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.queue)
}
