package policy

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/profile"
)

// Age is a part of life that the law tells apart. The zero Age is the one it
// protects most: whoever's age is unknown is treated as a child.
type Age uint8

// The ages.
const (
	Child Age = iota // under the law's ConsentAge
	Youth            // from then on, and under its FullAge
	Adult            // and an organisation or an area, which has no age
)

// AgeOf returns the subject's age at a time, by the calendar of China.
func AgeOf(law profile.Profile, s exchange.Subject, at time.Time) Age {
	if s.Kind == exchange.Organisation || s.Kind == exchange.Area {
		return Adult
	}
	born, known := s.Born()
	if !known {
		return Child
	}
	return AgeAt(law, exchange.FullYears(born, at))
}

// AgeAt returns the age of a person of so many full years.
func AgeAt(law profile.Profile, years int) Age {
	switch {
	case years < law.ConsentAge, law.FullAge == 0:
		return Child
	case years < law.FullAge:
		return Youth
	}
	return Adult
}

// Supervisor is the role on a roster of those who are in charge of others or stand in
// for them: they approve access to minors' information. The authority's baseline lists
// it like every other.
const Supervisor exchange.Role = "supervisor"

// GuardianConsents reports whether a consent under the rule has to be the guardian's
// when it is given at this age, and the person's own is none. At any other age it is
// the reverse.
func (r *Rule) GuardianConsents(a Age) bool { return a == Child || a == Youth && r.GuardianOfYouth }
