package misuse

import (
	"slices"
	"time"
)

const (
	caseWindow    = 30 * day
	subjectWindow = 14 * day

	peakDays    = 20 // active days that make up an operator's history
	minPeakDays = 5
)

// peaks holds an operator's busiest hour, in subjects, on each of their latest active days.
type peaks struct {
	day     int64
	today   int
	earlier []int
	usual   int // the 80th percentile of earlier, so that a few bad days do not raise it; zero without history
}

func (p *peaks) note(day int64, subjects int) {
	if day > p.day {
		if p.today > 0 {
			p.earlier = append(p.earlier[max(0, len(p.earlier)-peakDays+1):], p.today)
		}
		if n := len(p.earlier); n >= minPeakDays {
			p.usual = slices.Sorted(slices.Values(p.earlier))[n*4/5-1]
		}
		p.day, p.today = day, 0
	}
	p.today = max(p.today, subjects)
}

// bulkReads counts distinct subjects, whatever the outcome, over three periods, and cases that follow each
// other faster than a person handles them.
func (s *step) bulkReads() {
	p, t := s.profile, &s.limits
	s.count(&p.minute, s.Subject, Reason{Rule: BulkReads, Threshold: t.SubjectsPerMinute, Window: time.Minute})
	s.count(&p.tenMinutes, s.Subject,
		Reason{Rule: BulkReads, Threshold: t.SubjectsPerTenMinutes, Window: 10 * time.Minute})
	if s.Basis.Kind != OnlineConsent { // people apply online in parallel
		s.count(&p.quickCases, hash(s.Case),
			Reason{Rule: BulkReads, Variant: ManyCases, Threshold: t.CasesPerFiveMinutes, Window: 5 * time.Minute})
	}

	p.peaks.note(dayOf(s.now), 0)
	hourly := Reason{Rule: BulkReads, Threshold: t.SubjectsPerHour, Window: time.Hour}
	if usual := p.peaks.usual; usual > 0 {
		hourly.Variant, hourly.Base = AboveUsual, usual
		hourly.Threshold = max(t.UsualFactor*usual, t.SubjectsPerHour/2)
	}
	s.count(&p.hour, s.Subject, hourly)
	if !s.Reviewed {
		p.peaks.note(dayOf(s.now), p.hour.distinct)
	}
}

func (s *step) caseTopic() topic { return s.sharedTopic(CaseSubjects, hash(s.groups[0].Name)) }

func (s *step) caseSubjects() {
	s.cases.update(s.caseTopic(), func(w *window) {
		if len(w.marks) == 0 { // a snapshot of version 1 has a case under its operator
			s.cases.update(s.topic(CaseSubjects, hash(s.Case)), func(old *window) { *w, *old = *old, window{} })
			for i := range w.marks {
				w.marks[i].actor = s.profile.id
			}
		}
		s.newCase = len(w.marks) == 0 || dayOf(w.marks[0].Time) == dayOf(s.now)
		s.lateSubject = !s.newCase && !w.has(s.Subject)
		r := Reason{Rule: CaseSubjects, Threshold: s.limits.SubjectsPerCase, Window: caseWindow}
		if s.Role == Party { // the matter's definition limits the parties
			r.Threshold *= 3
		}
		s.countIn(s.groups[0], w, s.Subject, r)
	})
}

// repeatSubject leaves out organisations: an employer or a developer is party to many cases.
func (s *step) repeatSubject() {
	if !s.Organisation {
		s.subjects.update(s.topic(RepeatSubject, s.Subject), func(w *window) {
			s.count(w, hash(s.Case),
				Reason{Rule: RepeatSubject, Threshold: s.limits.CasesPerSubject, Window: subjectWindow})
		})
	}
}

func (s *step) bulkReveals() {
	reason := Reason{Rule: BulkReveals, Threshold: s.limits.RevealsPerHour, Window: time.Hour}
	for i := range min(max(s.Revealed, 1), maxMarks) {
		s.count(&s.profile.hour, s.Row*maxMarks+uint64(i), reason)
	}
}

// watchListed reports every request about a watched subject. Requests about one subject continue one incident.
func (s *step) watchListed() {
	if s.Watched {
		s.count(s.rare.use(s.topic(WatchListed, s.Subject)), s.Subject,
			Reason{Rule: WatchListed, Threshold: 1, Window: subjectWindow})
	}
}

// emergency reports every request under an emergency. Requests under one emergency continue one incident.
func (s *step) emergency() {
	if s.Basis.Kind == DeclaredEmergency {
		s.count(s.rare.use(s.topic(Emergency, hash(s.Basis.ID))), s.Subject,
			Reason{Rule: Emergency, Threshold: 1, Window: subjectWindow})
	}
}
