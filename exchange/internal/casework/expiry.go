package casework

import (
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
)

// warnOfExpiry emits one warning for each end.
func warnOfExpiry(r *casefile.Record, now time.Time) {
	if end := r.FirstExpiry().Unix(); r.ExpiresSoon(now) && r.Warned != end {
		r.Warned = end
		r.Emit(exchange.EventCaseEnding)
	}
}

// nextWarning returns when the case next has to warn, or to notice that a material has ended.
func nextWarning(r *casefile.Record, now time.Time) (next time.Time) {
	if end := r.FirstExpiry(); !end.IsZero() && !r.ExpiresSoon(now) {
		return end.Add(-casefile.WarnAhead)
	}
	for i := range r.Needs {
		// The ledger's time decides, and it may be behind this node's clock.
		if n := &r.Needs[i]; n.InUse() && !r.NeedExpiry(n).IsZero() && !slices.Contains(r.LockedNeeds, n.Ref()) {
			next = casefile.Earlier(next, local.Later(r.NeedExpiry(n), now.Add(time.Minute)))
		}
	}
	return next
}

// scheduleWarning gives an open case of an earlier release the job that warns of its end.
func (s *Service) scheduleWarning(r casefile.Record) ([]records.Change, error) {
	_, scheduled, err := s.store.DueAt.Get(r.ID[:])
	if err != nil || scheduled || r.FirstExpiry().IsZero() {
		return nil, err
	}
	return []records.Change{s.store.Due.Enqueue(r.ID[:], r.FirstExpiry().Add(-casefile.WarnAhead))}, nil
}
