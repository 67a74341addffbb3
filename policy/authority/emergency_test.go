package authority_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/calendar"
)

func emergency() authority.Record {
	r := consent()
	r.Basis, r.Notice, r.Withdraw = exchange.BasisEmergency, exchange.Notice{}, nil
	r.NotAfter = now.Add(4 * time.Hour).Unix()
	r.Collection = authority.Collection{Channel: "none", Assurance: policy.Declared}
	r.Incident = &authority.Incident{Number: "120-1", Reason: "next-of-kin", Salt: gm.Digest{7},
		Officer: authority.Ticket{Operator: "op-1", Role: "case_handler", Salt: [32]byte{1}, Key: signer},
		Second:  authority.Ticket{Operator: "op-2", Role: "supervisor", Salt: [32]byte{2}, Key: signer}}
	return r
}

const urgentID = "0123456789abcdef0123456789abcdef"

func review(v authority.Verdict) authority.Review {
	return authority.Review{Suite: gm.Suite, Emergency: urgentID, Verdict: v, Text: "the file was read"}
}

func TestRefusedEmergencies(t *testing.T) {
	t.Parallel()
	if err := emergency().Check(law, now); err != nil {
		t.Fatal(err)
	}
	for name, spoil := range map[string]func(*authority.Record){
		"the same person twice": func(r *authority.Record) { r.Incident.Second.Operator = "op-1" },
		"one person in two roles": func(r *authority.Record) {
			r.Incident.Second = r.Incident.Officer
			r.Incident.Second.Role = "supervisor"
		},
		"nobody else":                  func(r *authority.Record) { r.Incident.Second = authority.Ticket{} },
		"a name without a ticket":      func(r *authority.Record) { r.Incident.Officer.Salt = [32]byte{} },
		"no incident":                  func(r *authority.Record) { r.Incident = nil },
		"no number":                    func(r *authority.Record) { r.Incident.Number = "" },
		"no reason":                    func(r *authority.Record) { r.Incident.Reason = "" },
		"a tag that anybody can guess": func(r *authority.Record) { r.Incident.Salt = gm.Digest{} },
		"again and again":              func(r *authority.Record) { r.Use.Fetch = "periodic" },
		"with a statute":               func(r *authority.Record) { r.Statute = duty().Statute },
		"in the form of a consent":     func(r *authority.Record) { r.Collection = consent().Collection },
		"with a guardian":              func(r *authority.Record) { r.Collection.Deputy = guardians().Collection.Deputy },
	} {
		r := emergency()
		spoil(&r)
		if _, err := r.Encode(); !errors.Is(err, authority.ErrRecord) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestIncidentTag: the tag links records of one person in one incident and nothing else.
func TestIncidentTag(t *testing.T) {
	t.Parallel()
	e, tag := gm.Emmansun(), emergency().Tag(gm.Emmansun())
	again := emergency()
	again.ID, again.Views, again.Case = [16]byte{5}, again.Views[:1], "ZJ-2026-9"
	if again.Tag(e) != tag {
		t.Error("another record of the incident has another tag")
	}
	for name, change := range map[string]func(*authority.Record){
		"another person":   func(r *authority.Record) { r.Subject.ID = "110101199003070001" },
		"another incident": func(r *authority.Record) { r.Incident.Number = "120-2" },
		"another salt":     func(r *authority.Record) { r.Incident.Salt[0] ^= 1 },
	} {
		r := emergency()
		change(&r)
		if r.Tag(e) == tag {
			t.Errorf("%s has the same tag", name)
		}
	}
}

func TestRefusedReviews(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(*authority.Review){
		"other suite":   func(r *authority.Review) { r.Suite = "" },
		"of nothing":    func(r *authority.Review) { r.Emergency = "" },
		"no verdict":    func(r *authority.Review) { r.Verdict = "" },
		"another word":  func(r *authority.Review) { r.Verdict = "fine" },
		"no reason":     func(r *authority.Review) { r.Text = "" },
		"a long reason": func(r *authority.Review) { r.Text = strings.Repeat("x", 2001) },
	} {
		r := review(authority.Justified)
		spoil(&r)
		if _, err := r.Encode(); !errors.Is(err, authority.ErrReview) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := authority.DecodeReview([]byte("justified")); !errors.Is(err, authority.ErrReview) {
		t.Error("anything is a review")
	}
}

// declared is an emergency of zhujian that begins at ten on the day, as the ledger has it.
func declared(t *testing.T, day string, tag byte, lasts time.Duration) authority.Emergency {
	from := at(t, day)
	return authority.Emergency{ID: urgentID, Provider: holds, Grantee: asks, Tag: gm.Digest{tag}, At: from, Ends: from.Add(lasts)}
}

func follow(t *testing.T, list []authority.Emergency, years []calendar.Year, reviews ...authority.Reviewed) []authority.Emergency {
	t.Helper()
	list, err := authority.FollowEmergencies(list, reviews, []exchange.Dept{asks, holds, third}, policy.Baseline{Law: law, Calendar: years})
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// TestReviewDeadline: three working days from the day on which it ends, around holidays,
// and the right is suspended with the midnight behind them.
func TestReviewDeadline(t *testing.T) {
	t.Parallel()
	for day, last := range map[string]string{"2026-11-03": "2026-11-06", "2026-11-06": "2026-11-11", "2026-09-30": "2026-10-10"} {
		e := follow(t, []authority.Emergency{declared(t, day, 1, time.Hour)}, nil)
		midnight := at(t, last).Add(14 * time.Hour)
		if !e[0].Due.End.Equal(midnight) {
			t.Errorf("of %s: due by %s, want %s", day, e[0].Due.End, midnight)
		}
		if len(authority.Suspended(e, asks, midnight.Add(-time.Millisecond))) != 0 || len(authority.Suspended(e, asks, midnight)) != 1 ||
			len(authority.Suspended(e, holds, midnight)) != 0 {
			t.Errorf("of %s: the right is suspended at another time, or another's", day)
		}
		for want, when := range map[string]time.Time{"open": e[0].At, "due": e[0].Ends, "overdue": midnight} {
			if got := e[0].State(when); got != want {
				t.Errorf("of %s: at %s it is %s, want %s", day, when, got, want)
			}
		}
	}
	off := []calendar.Year{{Year: 2026, Notice: "test", Off: []calendar.Span{{From: "2026-11-04", To: "2026-11-08"}}}}
	if e := follow(t, []authority.Emergency{declared(t, "2026-11-03", 1, time.Hour)}, off); !e[0].Due.End.Equal(at(t, "2026-11-11").Add(14 * time.Hour)) {
		t.Errorf("by the authority's calendar: %s", e[0].Due.End)
	}
}

// TestIncidentsEnd: records of one incident end together, whatever each says; those of
// others have their own time.
func TestIncidentsEnd(t *testing.T) {
	t.Parallel()
	first := declared(t, "2026-11-03", 1, time.Hour)
	over := first.At.Add(4 * time.Hour)
	later := func(change func(*authority.Emergency)) authority.Emergency {
		e := first
		e.At = first.At.Add(3 * time.Hour)
		e.Ends = e.At.Add(4 * time.Hour)
		change(&e)
		return e
	}
	list := follow(t, []authority.Emergency{first, later(func(*authority.Emergency) {}), later(func(e *authority.Emergency) { e.Tag = gm.Digest{2} }),
		later(func(e *authority.Emergency) { e.Grantee = third }), later(func(e *authority.Emergency) { e.Tag, e.Ends = gm.Digest{3}, e.At.AddDate(1, 0, 0) })}, nil)
	for i, want := range []time.Time{first.Ends, over, over.Add(3 * time.Hour), over.Add(3 * time.Hour), over.Add(3 * time.Hour)} {
		if !list[i].Ends.Equal(want) {
			t.Errorf("record %d ends at %s, want %s", i, list[i].Ends, want)
		}
	}
}

// TestWhoReviews walks through reviews. Each word of a story is "department verdict
// hours", the hours since the beginning; the emergency lasts one.
func TestWhoReviews(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		story     string
		verdict   authority.Verdict
		suspended bool // with the last word
		late      bool // a week later
	}{
		{"", "", false, true},
		{"gongan justified 1", authority.Justified, false, false},
		{"gongan justified 0", "", false, true},
		{"zhujian justified 1", "", false, true},
		{"minzheng justified 1", "", false, true},
		{"gongan lifted 1", "", false, true},
		{"authority lifted 1", "", false, true},
		{"authority justified 1", authority.Justified, false, false},
		// One department alone stops nobody. It raises the alarm, and another has to look.
		{"gongan unjustified 0", "", false, true},
		{"gongan unjustified 0, gongan unjustified 1", "", false, true},
		{"minzheng unjustified 1, zhujian unjustified 1, gongan unjustified 1", "", false, true},
		{"gongan unjustified 0, renshe justified 1", authority.Justified, false, false},
		{"gongan unjustified 0, gongan justified 1", authority.Justified, false, false},
		{"gongan justified 1, renshe unjustified 2", authority.Justified, false, false},
		// Two do, whatever a third says.
		{"gongan unjustified 0, renshe unjustified 0", authority.Unjustified, true, true},
		{"gongan unjustified 0, renshe justified 1, shuiwu unjustified 2", authority.Unjustified, true, true},
		{"gongan unjustified 0, renshe unjustified 0, shuiwu justified 1", authority.Unjustified, true, true},
		{"gongan unjustified 0, gongan justified 1, renshe unjustified 2", authority.Justified, false, false},
		// The authority decides alone, and last.
		{"authority unjustified 0", authority.Unjustified, true, true},
		{"gongan justified 1, authority unjustified 2", authority.Unjustified, true, true},
		{"authority justified 1, gongan unjustified 2, renshe unjustified 2", authority.Justified, false, false},
		{"gongan unjustified 1, authority lifted 2", "", false, true},
		{"gongan unjustified 1, renshe unjustified 1, renshe lifted 2", authority.Unjustified, true, true},
		{"gongan unjustified 1, renshe unjustified 1, authority lifted 2", authority.Lifted, false, false},
		{"gongan unjustified 0, renshe unjustified 0, authority lifted 0", authority.Unjustified, true, true},
	} {
		e := declared(t, "2026-11-03", 1, time.Hour)
		var reviews []authority.Reviewed
		for _, word := range strings.FieldsFunc(x.story, func(r rune) bool { return r == ',' }) {
			part := strings.Fields(word)
			reviews = append(reviews, authority.Reviewed{Review: review(authority.Verdict(part[1])), By: exchange.Dept(part[0]),
				At: e.At.Add(time.Duration(part[2][0]-'0') * time.Hour)})
		}
		list := follow(t, []authority.Emergency{e}, nil, reviews...)
		soon, late := len(authority.Suspended(list, asks, e.At.Add(3*time.Hour))) > 0, len(authority.Suspended(list, asks, e.At.AddDate(0, 0, 7))) > 0
		if list[0].Verdict != x.verdict || soon != x.suspended || late != x.late {
			t.Errorf("%q: %q, suspended %v, a week later %v", x.story, list[0].Verdict, soon, late)
		}
	}
	e := follow(t, []authority.Emergency{declared(t, "2026-11-03", 1, time.Hour)}, nil)[0]
	r := authority.Reviewed{Review: review(authority.Justified), By: holds, At: e.Ends}
	if _, err := e.Take(r, []exchange.Dept{asks, holds}); err != nil {
		t.Errorf("by the provider, where there is nobody else: %v", err)
	}
	r.Emergency = strings.Repeat("0", 32)
	if _, err := e.Take(r, nil); !errors.Is(err, authority.ErrReview) {
		t.Errorf("of another emergency: %v", err)
	}
}
