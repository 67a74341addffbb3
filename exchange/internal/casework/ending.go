package casework

import (
	"cmp"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/core/records"
)

// warnAhead is how long before its end a case warns. The parties have to come and sign within it.
const warnAhead = 7 * 24 * time.Hour

func (r *record) basisExpiry(b *basis) time.Time {
	return time.Unix(cmp.Or(b.NotAfter, r.NotAfter), 0).UTC()
}

// needExpiry returns when a need can no longer be requested or read, or the zero time if that does not matter.
func (r *record) needExpiry(n *need) time.Time {
	b := r.basis(n.Basis)
	if r.State != cases.Open || b == nil || n.Status == cases.Supplied || n.Status == cases.Declined || r.stepEnded(n) {
		return time.Time{}
	}
	if n.Retained != 0 && (n.inUse() || n.Cause == unavailable) {
		return earlier(r.basisExpiry(b), time.Unix(n.Retained, 0).UTC())
	}
	return r.basisExpiry(b)
}

// firstExpiry returns the first end of a need. The lead also counts the needs of the other departments.
func (r *record) firstExpiry() (end time.Time) {
	for i := range r.Needs {
		end = earlier(end, r.needExpiry(&r.Needs[i]))
	}
	return end
}

func (r *record) expiresSoon(now time.Time) bool {
	end := r.firstExpiry()
	return !end.IsZero() && !now.Before(end.Add(-warnAhead))
}

// warnOfExpiry emits one warning for each end.
func (r *record) warnOfExpiry(now time.Time) {
	if end := r.firstExpiry().Unix(); r.expiresSoon(now) && r.Warned != end {
		r.Warned = end
		r.emit(exchange.EventCaseEnding)
	}
}

// nextWarning returns when the case next has to warn, or to notice that a material has ended.
func (r *record) nextWarning(now time.Time) (next time.Time) {
	if end := r.firstExpiry(); !end.IsZero() && !r.expiresSoon(now) {
		return end.Add(-warnAhead)
	}
	for i := range r.Needs {
		// The ledger's time decides, and it may be behind this node's clock.
		if n := &r.Needs[i]; n.inUse() && !r.needExpiry(n).IsZero() && !slices.Contains(r.locked, n.ref()) {
			next = earlier(next, party.Later(r.needExpiry(n), now.Add(time.Minute)))
		}
	}
	return next
}

// scheduleWarning gives an open case of an earlier release the job that warns of its end.
func (s *Service) scheduleWarning(r record) ([]records.Change, error) {
	_, scheduled, err := s.store.dueAt.Get(r.ID[:])
	if err != nil || scheduled || r.firstExpiry().IsZero() {
		return nil, err
	}
	return []records.Change{s.store.due.Enqueue(r.ID[:], r.firstExpiry().Add(-warnAhead))}, nil
}
