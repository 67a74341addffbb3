package misuse

import (
	"maps"
	"slices"
	"time"

	"xinqiao/exchange"
)

// groupFactor is how many times an operator's threshold, or its own usual peak, a group may reach.
const groupFactor = 2

// A group is the recent activity of all operators of a calling system, unit or department.
type group [3]struct { // in a minute, in ten minutes and in an hour
	window
	peaks peaks
}

// Groups returns the groups whose counts can include an access, narrowest first. An unknown one has no name.
func (e *Event) Groups() [4]Actor {
	of := func(scope Scope, name string) Actor { return Actor{Dept: e.Actor.Dept, Scope: scope, Name: name} }
	return [...]Actor{of(CaseScope, e.Case.Key()), of(UnitScope, string(e.Unit)), of(SystemScope, e.System),
		department(e.Actor.Dept)}
}

func department(d exchange.Dept) Actor {
	return Actor{Dept: d, Scope: DepartmentScope, Name: string(d)}
}

// groupReads counts subjects across operators. An access that a narrower count has reported counts no further, so
// that one incident stays one flag.
func (s *step) groupReads() {
	if s.Basis.Kind == OnlineConsent {
		return
	}
	t, key := &s.limits, s.Subject
	if s.Role == Party { // a few large families at once are no burst
		key = hash(s.Case)
	}
	periods := [...]Reason{{Threshold: t.SubjectsPerMinute, Window: time.Minute},
		{Threshold: t.SubjectsPerTenMinutes, Window: 10 * time.Minute},
		{Threshold: t.SubjectsPerHour / 2, Window: time.Hour}}
	for _, actor := range s.groups[1:] {
		if actor.Name == "" {
			continue
		}
		g, reported := s.crowds.use(actor), maps.Clone(s.counted)
		for i, r := range periods {
			w := &g[i]
			if len(reported) > 1 {
				w.forget(reported)
			}
			if reported != nil || !s.add(&w.window, key, r.Window) {
				continue
			}
			w.peaks.note(dayOf(s.now), w.distinct)
			r.Rule, r.Variant, r.Observed, r.Base = BulkReads, Together, w.distinct, w.peaks.usual
			if r.Threshold = groupFactor * max(r.Threshold, r.Base); r.Observed >= r.Threshold && w.shared() {
				s.foundIn(actor, &w.window, r)
			}
		}
	}
}

// noteCounted notes the new rows of a window that has reached a threshold of subjects. It also does so for history,
// which reports nothing: a replay must not leave one operator's burst in the groups' counts.
func (s *step) noteCounted(w *window, r Reason) {
	if r.Rule != BulkReads && r.Rule != CaseSubjects || slices.Contains(s.limits.Disabled, r.Rule) {
		return
	}
	if s.counted == nil {
		s.counted = map[uint64]bool{s.Row: true}
	}
	if s.report || r.Observed == r.Threshold {
		for _, m := range w.marks[w.reported:] {
			s.counted[m.Row] = true
		}
	}
}
