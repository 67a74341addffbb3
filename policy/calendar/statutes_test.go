package calendar_test

import (
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/calendar"
	"xinqiao/policy/catalogue"
	"xinqiao/policy/profile"
)

// lastDays says on which day 1, 2, 3, 10 and 20 working days end that begin with something received
// on the first. It was not made with this package: the days come from github.com/NateScarlet/holiday-cn,
// which reads the State Council's notices. "?" marks a year without a notice.
const lastDays = `
2025-01-02 2025-01-03 2025-01-06 2025-01-07 2025-01-16 2025-02-06
2025-01-24 2025-01-26 2025-01-27 2025-02-05 2025-02-13 2025-02-27
2025-01-27 2025-02-05 2025-02-06 2025-02-07 2025-02-17 2025-03-03
2025-04-03 2025-04-07 2025-04-08 2025-04-09 2025-04-18 2025-05-06
2025-04-25 2025-04-27 2025-04-28 2025-04-29 2025-05-13 2025-05-27
2025-04-30 2025-05-06 2025-05-07 2025-05-08 2025-05-19 2025-06-03
2025-05-30 2025-06-03 2025-06-04 2025-06-05 2025-06-16 2025-06-30
2025-06-30 2025-07-01 2025-07-02 2025-07-03 2025-07-14 2025-07-28
2025-09-26 2025-09-28 2025-09-29 2025-09-30 2025-10-16 2025-10-30
2025-09-30 2025-10-09 2025-10-10 2025-10-11 2025-10-21 2025-11-04
2025-10-05 2025-10-09 2025-10-10 2025-10-11 2025-10-21 2025-11-04
2025-12-10 2025-12-11 2025-12-12 2025-12-15 2025-12-24 2026-01-08
2025-12-31 2026-01-04 2026-01-05 2026-01-06 2026-01-15 2026-01-29
2026-01-03 2026-01-04 2026-01-05 2026-01-06 2026-01-15 2026-01-29
2026-02-12 2026-02-13 2026-02-14 2026-02-24 2026-03-04 2026-03-18
2026-02-13 2026-02-14 2026-02-24 2026-02-25 2026-03-05 2026-03-19
2026-02-14 2026-02-24 2026-02-25 2026-02-26 2026-03-06 2026-03-20
2026-04-03 2026-04-07 2026-04-08 2026-04-09 2026-04-20 2026-05-07
2026-04-30 2026-05-06 2026-05-07 2026-05-08 2026-05-18 2026-06-01
2026-06-18 2026-06-22 2026-06-23 2026-06-24 2026-07-03 2026-07-17
2026-09-18 2026-09-20 2026-09-21 2026-09-22 2026-10-09 2026-10-22
2026-09-24 2026-09-28 2026-09-29 2026-09-30 2026-10-15 2026-10-29
2026-09-30 2026-10-08 2026-10-09 2026-10-10 2026-10-20 2026-11-03
2026-11-02 2026-11-03 2026-11-04 2026-11-05 2026-11-16 2026-11-30
2026-12-01 2026-12-02 2026-12-03 2026-12-04 2026-12-15 2026-12-29
2026-12-16 2026-12-17 2026-12-18 2026-12-21 2026-12-30 2027-01-14
2026-12-31 2027-01-04 2027-01-05 2027-01-06 2027-01-15 2027-01-29
2027-01-29 2027-01-31 2027-02-01 2027-02-02 2027-02-18 2027-03-04
2027-02-04 2027-02-14 2027-02-15 2027-02-16 2027-02-25 2027-03-11
2027-04-02 2027-04-06 2027-04-07 2027-04-08 2027-04-19 2027-05-06
2027-04-30 2027-05-06 2027-05-07 2027-05-08 2027-05-18 2027-06-01
2027-06-08 2027-06-10 2027-06-11 2027-06-14 2027-06-23 2027-07-07
2027-09-14 2027-09-16 2027-09-17 2027-09-20 2027-09-28 2027-10-18
2027-09-24 2027-09-26 2027-09-27 2027-09-28 2027-10-13 2027-10-27
2027-09-30 2027-10-08 2027-10-09 2027-10-11 2027-10-20 2027-11-03
2027-12-16 2027-12-17 2027-12-20 2027-12-21 2027-12-30 2028-01-13?
2027-12-31 2028-01-03? 2028-01-04? 2028-01-05? 2028-01-14? 2028-01-28?`

// withNotice is the end of it once a notice gives 1 to 3 January 2028 off.
const withNotice = `
2027-12-16 2027-12-17 2027-12-20 2027-12-21 2027-12-30 2028-01-14
2027-12-31 2028-01-04 2028-01-05 2028-01-06 2028-01-17 2028-01-31`

// law is that of China, as it is shipped: the numbers of limits are not its.
var law = profile.CN()

// columns are the working days of lastDays.
var columns = []int{1, 2, 3, 10, 20}

// limit is a statutory period that the exchange counts.
type limit struct {
	name string
	days int // by the text of the law
	due  func(t *testing.T, from time.Time, years []calendar.Year) calendar.Deadline
	// silent is whether it does not say that its end may still move.
	silent bool
}

// limits lists them, each as the program that owns it counts it.
func limits() []limit {
	share := func(unconditional bool, then ...authority.Step) func(*testing.T, time.Time, []calendar.Year) calendar.Deadline {
		return func(t *testing.T, from time.Time, years []calendar.Year) calendar.Deadline {
			t.Helper()
			c, err := calendar.Shipped().With(years...)
			if err != nil {
				t.Fatal(err)
			}
			g := wanted()
			s, err := authority.OpenShare(authority.Taken{Step: authority.Step{Request: g.ID, Kind: authority.StepRequest, Wanted: &g}, By: g.Requester, At: from}, unconditional, law, c)
			for _, step := range then {
				by := g.Provider
				if step.Kind == authority.StepDelay {
					by = exchange.Authority
				}
				if err == nil {
					step.Request = g.ID
					s, err = s.Take(authority.Taken{Step: step, By: by, At: from}, c)
				}
			}
			if err != nil {
				t.Fatal(err)
			}
			return s.Due
		}
	}
	g := wanted()
	hash, _ := g.Hash(gm.Emmansun()) // a zero hash is refused
	return []limit{
		{"REQ_UNCOND, Decree 809 Art. 21", 1, share(true), false},
		{"REQ_COND, Decree 809 Art. 21", 10, share(false), false},
		{"REQ_COND with its extension, Decree 809 Art. 21", 20, share(false, authority.Step{Kind: authority.StepAskDelay}, authority.Step{Kind: authority.StepDelay, Days: 10}), false},
		{"PROVIDE, Decree 809 Art. 22", 20, share(false, authority.Step{Kind: authority.StepAgree, Of: hash}), false},
		{"CAT_REVIEW, Decree 809 Art. 17", 2, func(t *testing.T, from time.Time, years []calendar.Year) calendar.Deadline {
			t.Helper()
			c, err := calendar.Shipped().With(years...)
			if err != nil {
				t.Fatal(err)
			}
			return catalogue.Due(from, law, c)
		}, false},
		{"CORRECTION, Decree 809 Art. 26", 10, func(t *testing.T, from time.Time, years []calendar.Year) calendar.Deadline {
			t.Helper()
			list, err := authority.FollowCorrections([]authority.Correction{{Correction: exchange.Correction{Filed: from}}}, nil, policy.Baseline{Law: law, Calendar: years}, from)
			if err != nil {
				t.Fatal(err)
			}
			return calendar.Deadline{End: list[0].Due}
		}, true},
		{"review of an emergency", 3, func(t *testing.T, from time.Time, years []calendar.Year) calendar.Deadline {
			t.Helper()
			list, err := authority.FollowEmergencies([]authority.Emergency{{At: from, Ends: from}}, nil, nil, policy.Baseline{Law: law, Calendar: years})
			if err != nil {
				t.Fatal(err)
			}
			return list[0].Due
		}, false},
	}
}

func wanted() authority.Grant {
	return authority.Grant{Suite: gm.Suite, ID: authority.ID{1}, Provider: "minzheng", Requester: "zhujian", Class: "civil",
		Items: []policy.GrantItem{{Item: "civil/marriage-record", Views: []exchange.View{{Field: "marital_status", Mode: exchange.Value}},
			Purposes: []exchange.Purpose{"housing-eligibility"}}},
		Scenario: "housing support", Basis: "Art. 20", NotBefore: 1, NotAfter: 2}
}

// TestStatutoryLimits holds each limit to the table, around every holiday of the shipped years and
// beyond the last, from the first minute of a day to its last.
func TestStatutoryLimits(t *testing.T) {
	t.Parallel()
	notice := []calendar.Year{{Year: 2028, Notice: "test", Off: []calendar.Span{{From: "2028-01-01", To: "2028-01-03"}}}}
	for _, c := range []struct {
		table string
		years []calendar.Year
	}{{lastDays, nil}, {withNotice, notice}} {
		for _, row := range strings.Split(strings.TrimSpace(c.table), "\n") {
			days := strings.Fields(row)
			for _, l := range limits() {
				for _, clock := range []string{"00:00:00", "23:59:59"} {
					from := day(t, days[0]+"T"+clock)
					for i, n := range columns {
						if n != l.days {
							continue
						}
						last, provisional := strings.CutSuffix(days[i+1], "?")
						got := l.due(t, from, c.years)
						if !got.End.Equal(day(t, last+"T00:00:00").AddDate(0, 0, 1)) {
							t.Errorf("%s, received %s: until %v, want the end of %s", l.name, from, got.End, last)
						}
						if got.Provisional != provisional && !l.silent {
							t.Errorf("%s, received %s: provisional is %t", l.name, from, got.Provisional)
						}
					}
				}
			}
		}
	}
}

func day(t *testing.T, s string) time.Time {
	t.Helper()
	at, err := time.Parse(time.RFC3339, s+"+08:00")
	if err != nil {
		t.Fatal(err)
	}
	return at
}
