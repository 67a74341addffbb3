package misuse

const (
	pairWindow = 7 * day

	// Two witnesses are a usual pair once they have worked together on usualPairDays days.
	usualPairDays = 5
	// An officer's less frequent partners are known once one pair has worked together on settledDays days.
	settledDays = 15
	// A second witness is on the staff if they made an access of their own within staffPeriod.
	staffPeriod = 30 * day
	// A colleague's new pairs are expected for newcomerPeriod after their first access.
	newcomerPeriod = 30 * day
)

// pairHistory counts the days on which two people witnessed consents together.
type pairHistory struct {
	days    int
	lastDay int64
}

// witnessPair counts the cases whose consents an officer with usual partners witnessed with somebody else. A colleague
// may be helping out, so it takes twice as many cases, and a usual pair must have worked since the first of them.
func (s *step) witnessPair() {
	if s.Basis.Kind != CounterConsent {
		return
	}
	officer := s.profileOf(Actor{Dept: s.Actor.Dept, Name: s.Basis.Witnesses[0]})
	second := s.profileOf(Actor{Dept: s.Actor.Dept, Name: s.Basis.Witnesses[1]})
	key := min(officer.id, second.id)<<32 ^ max(officer.id, second.id)
	pair := s.pairs.use(key)
	if today := dayOf(s.now); today > pair.lastDay {
		pair.days, pair.lastDay = pair.days+1, today
	}
	if pair.days > usualPairDays {
		officer.usualPairAt, officer.usualPairDays = s.now, max(officer.usualPairDays, pair.days)
		return
	}
	if officer.usualPairAt == 0 || s.now-second.firstAccess < newcomerPeriod.Milliseconds() {
		return
	}
	w := s.rare.use(s.topic(WitnessPair, key))
	if !s.add(w, hash(s.Case), pairWindow) {
		return
	}
	r := Reason{Rule: WitnessPair, Observed: w.distinct, Threshold: s.limits.NewPairCases, Window: pairWindow}
	if onStaff := s.now-second.lastAccess < staffPeriod.Milliseconds(); onStaff {
		if officer.usualPairDays < settledDays || officer.usualPairAt < w.marks[0].Time {
			return
		}
		r.Threshold *= 2
	}
	if r.Observed >= r.Threshold {
		s.found(w, r)
	}
}
