package decision

import (
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// SuspendedSince reports whether a department's emergency access is suspended, or has been at any moment since the
// entry at index. Only a review ends a suspension, so it is enough to look just before each later review, and now.
func SuspendedSince(v *ledger.View, base *policy.Baseline, dept exchange.Dept, index uint64) (bool, error) {
	emergencies, reviews := v.Of(ledger.FactEmergency, dept), v.Of(ledger.FactReview, dept)
	suspendedAt := func(at time.Time, known []*ledger.Fact) (bool, error) {
		facts := map[ledger.FactType][]*ledger.Fact{ledger.FactEmergency: emergencies, ledger.FactReview: known}
		list, err := Emergencies(v, base, func(t ledger.FactType) []*ledger.Fact { return facts[t] })
		return len(authority.Suspended(list, dept, at)) > 0, err
	}
	for _, next := range reviews {
		if next.Version <= index {
			continue
		}
		isLater := func(f *ledger.Fact) bool { return f.Version >= next.Version }
		earlier := slices.DeleteFunc(slices.Clone(reviews), isLater)
		if suspended, err := suspendedAt(next.Time, earlier); suspended || err != nil {
			return suspended, err
		}
	}
	return suspendedAt(v.Now(), reviews)
}
