package casefile

import (
	"cmp"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// WarnAhead is how long before its end a case warns. The parties have to come and sign within it.
const WarnAhead = 7 * 24 * time.Hour

// BasisExpiry returns when a legal basis expires.
func (r *Record) BasisExpiry(b *Basis) time.Time {
	return time.Unix(cmp.Or(b.NotAfter, r.NotAfter), 0).UTC()
}

// NeedExpiry returns when a need can no longer be requested or read, or the zero time if that does not matter.
func (r *Record) NeedExpiry(n *Need) time.Time {
	b := r.Basis(n.Basis)
	if r.State != cases.Open || b == nil || n.Status == cases.Supplied || n.Status == cases.Declined || r.StepEnded(n) {
		return time.Time{}
	}
	if n.Retained != 0 && (n.InUse() || n.Cause == Unavailable) {
		return Earlier(r.BasisExpiry(b), time.Unix(n.Retained, 0).UTC())
	}
	return r.BasisExpiry(b)
}

// FirstExpiry returns the first end of a need. The lead also counts the needs of the other departments.
func (r *Record) FirstExpiry() (end time.Time) {
	for i := range r.Needs {
		end = Earlier(end, r.NeedExpiry(&r.Needs[i]))
	}
	return end
}

// ExpiresSoon reports whether a need expires within WarnAhead, or has expired.
func (r *Record) ExpiresSoon(now time.Time) bool {
	end := r.FirstExpiry()
	return !end.IsZero() && !now.Before(end.Add(-WarnAhead))
}

// DraftLife is how long a plan can be submitted. A digital signature is accepted for no longer.
const DraftLife = exchange.SignedWithin

// ConsentsExpiry returns the last midnight in China that every channel and every person's age permit. Whole days keep
// the expiry on the ledger from singling out a case.
func (r *Record) ConsentsExpiry(law profile.Profile, atMost time.Time) time.Time {
	start := time.Unix(r.Created, 0).UTC()
	end := law.WindowConsentLasts.From(start)
	if !atMost.IsZero() && atMost.Before(end) {
		end = atMost
	}
	end = Midnight(end)
	for _, p := range r.People { // a guardian's consent ends when the minor's own word begins to count
		for end.After(start) && policy.AgeOf(law, p.Subject, end.Add(-time.Second)) != policy.AgeOf(law, p.Subject,
			start) {
			end = end.AddDate(0, 0, -1)
		}
	}
	return end
}
