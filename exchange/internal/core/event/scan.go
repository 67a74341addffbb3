package event

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange/internal/core/jobs"
)

// A Cause is a stored state that deserves one event, such as a deadline that has passed.
type Cause struct {
	Key string    // identifies the cause among those of its Scanner
	At  time.Time // since when it holds
	// Describe returns the event, with a Key. It is called only for a new cause, so it may decrypt records.
	Describe func() (Draft, error)
}

// A Scanner derives events from stored state, so that the writes of that state need not wait for the journal.
type Scanner struct {
	Name string
	// List calls found for each cause that holds now. A cause is news if it is behind the journal's horizon and not
	// journalled.
	List func(ctx context.Context, found func(Cause)) error
	// Step takes the place of List where there can be many causes. It journals the new ones itself; see Announce.
	Step func(ctx context.Context, j *Journal) error
}

// The bounds of the pause between two scans, which otherwise take a hundredth of the time.
const (
	shortestScanPause = time.Second
	longestScanPause  = 30 * time.Second
)

// Scan runs a scanner until ctx ends.
func (j *Journal) Scan(ctx context.Context, s Scanner) {
	state := scanState{Scanner: s, journal: j}
	var costs [3]time.Duration // of the latest scans; their minimum ignores a stall of the disk or the ledger
	for i, failing := 0, false; ctx.Err() == nil; i++ {
		started := time.Now() // measures a duration, so it ignores the node's clock
		err := state.once(ctx)
		if err != nil && ctx.Err() == nil && !failing {
			j.cfg.Log.Warn("failed to derive events; this will be retried", "scan", s.Name, "err", err)
		}
		failing, costs[i%len(costs)] = err != nil, time.Since(started)
		jobs.Rest(ctx, min(max(100*slices.Min(costs[:]), shortestScanPause), longestScanPause), j.cfg.Idle)
	}
}

type scanState struct {
	Scanner
	journal *Journal
	known   map[string]bool // the causes that the last scan found
}

func (s *scanState) once(ctx context.Context) error {
	if s.Step != nil {
		return s.Step(ctx, s.journal)
	}
	horizon, current := s.journal.Horizon(), map[string]bool{}
	var fresh []Cause
	err := s.List(ctx, func(c Cause) {
		if !c.At.After(horizon) {
			return
		}
		if current[c.Key] = true; !s.known[c.Key] {
			fresh = append(fresh, c)
		}
	})
	if err != nil {
		return err
	}
	var drafts []Draft
	var unreadable error // such a cause holds up no other, and is tried again
	for _, c := range fresh {
		if d, err := c.Describe(); err != nil {
			unreadable = err
			delete(current, c.Key)
		} else {
			drafts = append(drafts, d)
		}
	}
	if err := s.journal.Commit(drafts); err != nil {
		return err
	}
	s.known = current
	return unreadable
}
