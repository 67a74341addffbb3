package misuse

const (
	pairWindow = 7 * day  // how long a pair is new
	pairMemory = 90 * day // after this long without a consent, a pair is new again

	// An officer has usual partners after witnessing consents on settledDays days.
	settledDays = 10
	// newcomerPeriod is how long after their first access a colleague's new pairs are expected.
	newcomerPeriod = 14 * day
)

// witnessHistory counts the days on which an operator witnessed consents.
type witnessHistory struct {
	days    int
	lastDay int64
}

type pairHistory struct {
	first, last int64 // Unix ms
	unusual     bool  // when the pair was formed, the officer had usual partners
}

// witnessPair counts the cases whose consents an established officer witnessed with a new partner.
func (s *step) witnessPair() {
	if s.Basis.Kind != CounterConsent {
		return
	}
	officer := s.profileOf(Actor{Dept: s.Actor.Dept, Name: s.Basis.Witnesses[0]})
	second := s.profileOf(Actor{Dept: s.Actor.Dept, Name: s.Basis.Witnesses[1]})
	key := [2]uint64{min(officer.id, second.id), max(officer.id, second.id)}
	pair := s.pairs.use(key)
	if s.now-pair.last >= pairMemory.Milliseconds() {
		*pair = pairHistory{first: s.now, unusual: officer.witnessed.days >= settledDays}
	}
	pair.last = max(pair.last, s.now)
	if h, today := &officer.witnessed, dayOf(s.now); today > h.lastDay {
		h.days, h.lastDay = h.days+1, today
	}
	newcomer := second.firstAccess != 0 && pair.first-second.firstAccess < newcomerPeriod.Milliseconds()
	if pair.unusual && !newcomer && s.now-pair.first < pairWindow.Milliseconds() {
		s.count(s.rare.use(s.topic(WitnessPair, key[0]<<32^key[1])), hash(s.Case),
			Reason{Rule: WitnessPair, Threshold: s.limits.NewPairCases, Window: pairWindow})
	}
}
