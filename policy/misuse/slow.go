package misuse

const rereadWindow = 90 * day

// applied reports whether anything but the operator's word shows that the subject has applied for something.
func (s *step) applied() bool { return s.Role == Party || s.Basis.Kind != SelfRegistered }

// nonParty reports every request about a stranger to its case. An operator's requests continue one incident.
func (s *step) nonParty() {
	if s.Role == Stranger {
		s.count(s.rare.use(s.topic(NonParty, 0)), s.Subject, Reason{Rule: NonParty, Threshold: 1, Window: subjectWindow})
	}
}

// ownRecord reports every request about the operator or a relative. A colleague has to handle their applications, so
// a colleague's request is reported only without one.
func (s *step) ownRecord() {
	if s.Relation > Colleague || s.Relation == Colleague && !s.applied() && !s.Approved {
		variant := map[Relation]Variant{Relative: OfRelative, Colleague: OfColleague}[s.Relation]
		s.count(s.rare.use(s.topic(OwnRecord, uint64(s.Relation))), s.Subject,
			Reason{Rule: OwnRecord, Variant: variant, Threshold: 1, Window: subjectWindow})
	}
}

// rereads counts the days on which a department reads one person without a new application. An application can be
// made up, so twice as many days are reported in any event.
func (s *step) rereads() {
	if s.Organisation {
		return
	}
	r := Reason{Rule: Rereads, Threshold: s.limits.RereadDays, Window: rereadWindow}
	if !s.applied() || !s.newCase {
		s.countDays(s.Subject, r)
	}
	r.Variant, r.Threshold = AnyBasis, 2*r.Threshold
	s.countDays(^s.Subject, r)
}

func (s *step) countDays(key uint64, r Reason) {
	s.readDays.update(s.sharedTopic(Rereads, key), func(w *window) {
		// One mark stands for the first day, after which most people are not read again.
		if today := uint64(dayOf(s.now)); w.distinct > 1 || !w.has(today) {
			s.countIn(department(s.Actor.Dept), w, today, r)
		}
	})
}
