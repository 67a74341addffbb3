package policy_test

import (
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// TestBirthdays: a birthday begins at midnight in Beijing, wherever the node stands.
// Who was born on a leap day has it on 1 March of a common year.
func TestBirthdays(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		born, birthday string // the day, and when it begins by UTC
		before, after  policy.Age
	}{
		{"20121124", "2025-11-23T16:00:00Z", policy.Child, policy.Child}, // 13
		{"20121124", "2026-11-23T16:00:00Z", policy.Child, policy.Youth}, // 14
		{"20081124", "2025-11-23T16:00:00Z", policy.Youth, policy.Youth}, // 17
		{"20081124", "2026-11-23T16:00:00Z", policy.Youth, policy.Adult}, // 18
		{"20120229", "2026-02-28T16:00:00Z", policy.Child, policy.Youth},
		{"20080229", "2026-02-28T16:00:00Z", policy.Youth, policy.Adult},
		{"20100228", "2024-02-27T16:00:00Z", policy.Child, policy.Youth},
		{"20270101", "2026-12-31T16:00:00Z", policy.Child, policy.Child}, // born that day
	} {
		s := exchange.Subject{Kind: exchange.Person, ID: "990102" + c.born + "0000"}
		at, err := time.Parse(time.RFC3339, c.birthday)
		if err != nil {
			t.Fatal(err)
		}
		for _, zone := range []*time.Location{time.UTC, time.FixedZone("", -11*60*60), time.FixedZone("", 13*60*60)} {
			if a, b := policy.AgeOf(law, s, at.Add(-time.Millisecond).In(zone)), policy.AgeOf(law, s, at.In(zone)); a != c.before || b != c.after {
				t.Errorf("born %s, at %s: %d and then %d", c.born, c.birthday, a, b)
			}
		}
	}
}

// TestUnknownAge: whoever's age cannot be told is a child. Calling a person an
// organisation would do, but then no record is about them.
func TestUnknownAge(t *testing.T) {
	t.Parallel()
	for _, s := range []exchange.Subject{{}, {Kind: exchange.Person}, {Kind: exchange.Person, ID: "990102194013010000"}, {Kind: "PERSON", ID: "990102194001010000"}} {
		if a := policy.AgeOf(law, s, at); a != policy.Child {
			t.Errorf("%q: %d", s.ID, a)
		}
	}
	for _, s := range agelessMinors() {
		t.Errorf("a subject of kind %s counts as a minor", s.Kind)
	}
}

// agelessMinors returns the subjects that have no age and yet count as minors.
func agelessMinors() []exchange.Subject {
	ageless := []exchange.Subject{{Kind: exchange.Organisation, ID: "11330100002489559X"},
		{Kind: exchange.Area, ID: "990100"}}
	return slices.DeleteFunc(ageless, func(s exchange.Subject) bool { return policy.AgeOf(law, s, at) == policy.Adult })
}

// TestWhoConsents: at each age exactly one consent counts, the guardian's or the
// person's own, and a duty by law needs neither. A birthday mends no consent.
func TestWhoConsents(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		given, now      policy.Age
		guardianOfYouth bool
		own, guardians  string
	}{
		{policy.Child, policy.Child, false, "GUARDIAN", ""},
		{policy.Child, policy.Child, true, "GUARDIAN", ""},
		{policy.Child, policy.Youth, false, "GUARDIAN", "AUTH-EXPIRED"},
		{policy.Child, policy.Youth, true, "GUARDIAN", "AUTH-EXPIRED"},
		{policy.Youth, policy.Youth, false, "", "AUTH-EXPIRED"},
		{policy.Youth, policy.Youth, true, "GUARDIAN", ""},
		{policy.Youth, policy.Adult, false, "", "AUTH-EXPIRED"},
		{policy.Youth, policy.Adult, true, "GUARDIAN", "AUTH-EXPIRED"},
		{policy.Adult, policy.Adult, false, "", "AUTH-EXPIRED"},
		{policy.Adult, policy.Adult, true, "", "AUTH-EXPIRED"},
	} {
		for _, guardian := range []bool{false, true} {
			f := fine()
			f.Authority.Given, f.Age, f.Supervised, f.Supervisor = c.given, c.now, true, policy.Supervisor
			f.Rules[0].GuardianOfYouth, f.Authority.Guardian = c.guardianOfYouth, guardian
			want := c.own
			if guardian {
				want = c.guardians
			}
			if got := codes(policy.Decide(f)); got != want {
				t.Errorf("%+v, guardian %t: got %q", c, guardian, got)
			}
			f.Authority.Basis, f.Rules[0].Basis = exchange.BasisStatutoryDuty, []exchange.BasisKind{exchange.BasisStatutoryDuty}
			f.Authority.Statutes, f.Rules[0].Statute = []string{"act Art. 7"}, []string{"act Art. 7"}
			if d := policy.Decide(f); !d.Allow {
				t.Errorf("%+v, guardian %t, by duty: %s", c, guardian, codes(d))
			}
		}
	}
}
