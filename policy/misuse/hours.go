package misuse

import (
	"slices"
	"time"

	"xinqiao/exchange"
)

const (
	shiftWindow = 8 * time.Hour
	awakeWindow = day

	// Off-hours work is the operator's habit after habitDays such days within habitPeriod days.
	habitDays   = 3
	habitPeriod = 60

	// Off-hours work is organised if crewSize colleagues have worked within crewWindow.
	crewSize   = 2
	crewWindow = 2 * time.Hour
)

// A crew lists the operators of a department who worked off-hours most recently, as marks keyed by actor.
type crew []mark

// join adds an operator, and returns how many colleagues are at work.
func (c *crew) join(actor uint64, now int64) int {
	*c = slices.DeleteFunc(*c, func(m mark) bool { return m.key == actor || now-m.Time >= crewWindow.Milliseconds() })
	colleagues := len(*c)
	*c = append((*c)[max(0, colleagues-crewSize):], mark{Evidence{Time: now}, actor})
	return colleagues
}

// offHours counts cases at night and, unless habit or colleagues explain them, outside working hours. It leaves out
// online consents and emergencies, whose time the operator does not choose.
func (s *step) offHours() {
	if s.Basis.Kind == OnlineConsent || s.Basis.Kind == DeclaredEmergency {
		return
	}
	p, t, today := s.profile, &s.limits, dayOf(s.now)
	hour := s.Time.UTC().Add(exchange.MinutesEast * time.Minute).Hour()
	if hour >= t.NightStarts || hour < t.NightEnds {
		s.count(&p.night, hash(s.Case),
			Reason{Rule: OffHours, Variant: Night, Threshold: t.NightCases, Window: shiftWindow})
		return
	}
	if workday, _ := s.days.Workday(s.Time); workday && hour >= t.WorkStarts && hour < t.WorkEnds {
		return
	}
	if n := len(p.offHoursDays); n == 0 || p.offHoursDays[n-1] < today {
		p.offHoursDays = append(p.offHoursDays[max(0, n-habitDays):], today)
	}
	habit := len(p.offHoursDays) > habitDays && today-p.offHoursDays[0] <= habitPeriod
	if organised := s.crews.use(s.Actor.Dept).join(p.id, s.now) >= crewSize; !habit && !organised {
		s.count(&p.offHours, hash(s.Case), Reason{Rule: OffHours, Threshold: t.OffHoursCases, Window: shiftWindow})
	}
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
