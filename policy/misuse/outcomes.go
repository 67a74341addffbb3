package misuse

import (
	"slices"
	"time"

	"xinqiao/exchange"
)

const (
	lookupWindow = 4 * time.Hour
	denialWindow = day
	retryPeriod  = time.Minute

	// An item's usual share of "no record" is known after this many responses to other operators or, where one
	// operator alone uses the item, after soleAnswers.
	peerAnswers = 10
	soleAnswers = 200
)

// answers counts the responses for an item.
type answers struct{ all, empty int }

// A lookup is the first response about one subject, unless a later one found a record.
type lookup struct {
	mark
	empty, reported bool
}

// noRecord measures the share of subjects without any record among the operator's latest subjects.
func (s *step) noRecord() {
	if s.Outcome == exchange.Refused {
		return
	}
	empty := s.Outcome == exchange.NoRecord
	if expected := s.tallyItem(empty); s.Reviewed || expected && empty {
		return
	}
	p, t := s.profile, &s.limits
	p.lookups = slices.DeleteFunc(p.lookups, func(l lookup) bool { return s.now-l.Time >= lookupWindow.Milliseconds() })
	if i := slices.IndexFunc(p.lookups, func(l lookup) bool { return l.key == s.Subject }); i >= 0 {
		p.lookups[i].empty = p.lookups[i].empty && empty
		return
	}
	// The longest list in which the threshold number of subjects still has the threshold share.
	if keep := min(t.NoRecordSubjects*100/t.NoRecordPercent, maxMarks); len(p.lookups) >= keep {
		p.lookups = slices.Delete(p.lookups, 0, 1)
	}
	p.lookups = append(p.lookups, lookup{mark: s.mark(s.Subject), empty: empty})
	missing := 0
	for _, l := range p.lookups {
		if l.empty {
			missing++
		}
	}
	if empty && missing >= t.NoRecordSubjects && s.reports(NoRecord) {
		s.reportLookups(missing)
	}
}

func (s *step) reportLookups(missing int) {
	f := Finding{Actor: s.Actor, Reason: Reason{Rule: NoRecord, Observed: missing, Base: len(s.profile.lookups),
		Threshold: s.limits.NoRecordSubjects, Window: lookupWindow}}
	for i := range s.profile.lookups {
		switch l := &s.profile.lookups[i]; {
		case l.reported:
			f.Continues = new(l.Evidence)
		case l.empty:
			l.reported, f.Evidence = true, append(f.Evidence, l.Evidence)
		}
	}
	s.findings = append(s.findings, f)
}

// tallyItem counts the response, and reports whether "no record" is an ordinary response for its item, as it is for
// a check that an applicant owns no property. The operator's own responses decide only if nobody else has enough.
func (s *step) tallyItem(empty bool) (expected bool) {
	total, own := s.items.use(topic{key: s.itemKey()}), s.items.use(topic{actor: s.profile.id, key: s.itemKey()})
	usual := answers{total.all - own.all, total.empty - own.empty}
	if usual.all < peerAnswers && own.all >= soleAnswers {
		usual = *own
	}
	for _, a := range []*answers{total, own} {
		if a.all++; empty {
			a.empty++
		}
	}
	return usual.all >= peerAnswers && usual.empty*300 >= usual.all*s.limits.NoRecordPercent
}

// newBasis reports a success under a basis that none of the preceding denials for that subject and item had cited.
func (s *step) newBasis() {
	key := s.Subject ^ s.itemKey()
	denials, withdrawals := s.topic(NewBasis, key), s.topic(NewBasis, ^key)
	if s.Outcome == exchange.Refused {
		s.add(s.rare.use(denials), hash(s.Basis.ID), denialWindow)
		if s.Withdrawn {
			s.add(s.rare.use(withdrawals), hash(s.Basis.ID), denialWindow)
		}
		return
	}
	consent := s.Basis.Kind == CounterConsent || s.Basis.Kind == OnlineConsent
	if w := s.endSeries(denials); w != nil {
		r := Reason{Rule: NewBasis, Threshold: s.limits.Denials}
		if w.marks[len(w.marks)-1].Time-w.marks[0].Time < retryPeriod.Milliseconds() {
			r.Threshold++ // the first retry is a reflex
		}
		inCase := 0
		s.cases.update(s.caseTopic(), func(w *window) { inCase = len(w.marks) })
		// Obtaining a consent is the proper answer to a denial, and a case in progress may have lacked one basis.
		if consent || inCase > len(w.marks)+1 {
			r.Threshold *= 3
		}
		s.afterDenials(w, r)
	}
	if w := s.endSeries(withdrawals); w != nil && !consent {
		s.afterDenials(w, Reason{Rule: NewBasis, Variant: AfterWithdrawal, Threshold: 1})
	}
}

// endSeries removes a series of denials and returns it, or nil if it has no recent one.
func (s *step) endSeries(series topic) *window {
	w := s.rare.find(series)
	if w == nil {
		return nil
	}
	s.rare.remove(series)
	if w.expire(s.now, denialWindow); len(w.marks) == 0 {
		return nil
	}
	return w
}

func (s *step) afterDenials(w *window, r Reason) {
	r.Observed, r.Window = len(w.marks), denialWindow
	if basis := hash(s.Basis.ID); r.Observed >= r.Threshold && !w.has(basis) && s.add(w, basis, denialWindow) {
		s.found(w, r)
	}
}
