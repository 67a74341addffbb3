package misuse

import (
	"slices"
	"time"

	"xinqiao/exchange"
)

const (
	shiftWindow = 8 * time.Hour
	awakeWindow = day

	// overtimeGap is the longest pause in overtime.
	overtimeGap = 4 * time.Hour

	// An hour of the week is an opening hour once the department has worked it on habitDays of habitPeriod days.
	habitDays   = 3
	habitPeriod = 42

	// Off-hours work is organised if crewSize colleagues have worked within crewWindow.
	crewSize   = 2
	crewWindow = 4 * time.Hour
)

// An office is what a department's operators did outside working hours.
type office struct {
	crew  []mark         // the latest operators, keyed by actor
	hours [7][24][]int64 // by weekday and hour: the latest days with work, oldest first
}

// organised notes an operator's work, and reports whether enough colleagues are at work too.
func (o *office) organised(actor uint64, now int64) bool {
	o.crew = slices.DeleteFunc(o.crew, func(m mark) bool {
		return m.key == actor || now-m.Time >= crewWindow.Milliseconds()
	})
	colleagues := len(o.crew)
	o.crew = append(o.crew[max(0, colleagues-crewSize):], mark{Evidence: Evidence{Time: now}, key: actor})
	return colleagues >= crewSize
}

// open notes work in an hour of a day, and reports whether the department regularly works that hour.
func (o *office) open(today int64, hour int) bool {
	days := &o.hours[today%7][hour]
	if n := len(*days); n == 0 || (*days)[n-1] < today {
		*days = append((*days)[max(0, n-habitDays):], today)
	}
	return len(*days) > habitDays && today-(*days)[0] <= habitPeriod
}

// offHours counts answered cases outside working hours and the overtime that follows them, until midnight. By day,
// colleagues, regular opening hours or the subject's case excuse them. The operator does not choose the time of an
// online consent or an emergency.
func (s *step) offHours() {
	if s.Basis.Kind == OnlineConsent || s.Basis.Kind == DeclaredEmergency || s.Outcome == exchange.Refused {
		return
	}
	p, t := s.profile, &s.limits
	hour := s.Time.UTC().Add(exchange.MinutesEast * time.Minute).Hour()
	overtime := s.now-p.workedUntil < overtimeGap.Milliseconds() && dayOf(s.now) == dayOf(p.workedUntil)
	if overtime || hour >= t.WorkStarts && hour < t.WorkEnds && s.workday() {
		p.workedUntil = max(p.workedUntil, s.now)
		return
	}
	if hour >= t.NightStarts || hour < t.NightEnds {
		s.count(&p.night, hash(s.Case),
			Reason{Rule: OffHours, Variant: Night, Threshold: t.NightCases, Window: shiftWindow})
		return
	}
	o := s.offices.use(s.Actor.Dept)
	organised, open := o.organised(p.id, s.now), o.open(dayOf(s.now), hour)
	if !organised && !open && s.Role != Party {
		s.count(&p.offHours, hash(s.Case), Reason{Rule: OffHours, Threshold: t.OffHoursCases, Window: shiftWindow})
	}
}

func (s *step) workday() bool {
	work, _ := s.days.Workday(s.Time)
	return work
}

// dormant reports the first day of accesses after a long silence. A holder sees only some of an operator's work, so
// the silence must also be twice as long as any earlier one.
func (s *step) dormant() {
	p := s.profile
	if p.firstAccess == 0 {
		p.firstAccess, p.lastAccess = s.now, s.now
	}
	gap := s.now - p.lastAccess
	limit := max(int64(s.limits.DormantDays)*day.Milliseconds(), 2*p.longestGap)
	if gap >= limit {
		p.wokeAt, p.sleptDays, p.sleepLimit = s.now, int(gap/day.Milliseconds()), int(limit/day.Milliseconds())
	}
	p.lastAccess, p.longestGap = max(p.lastAccess, s.now), max(p.longestGap, gap)
	awake := p.wokeAt != 0 && s.now >= p.wokeAt && s.now-p.wokeAt < awakeWindow.Milliseconds()
	if awake && !s.Approved && s.add(&p.awake, s.Subject, awakeWindow) {
		s.found(&p.awake, Reason{Rule: Dormant, Observed: p.sleptDays, Threshold: p.sleepLimit, Window: awakeWindow})
	}
}
