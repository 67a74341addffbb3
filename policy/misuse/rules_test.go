package misuse_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/calendar"
	"xinqiao/policy/misuse"
)

// A desk feeds events to an engine and groups its findings.
type desk struct {
	*misuse.Engine
	now       time.Time
	rows      uint64
	incidents []*misuse.Incident
}

// newDesk starts on a Tuesday at ten.
func newDesk(t misuse.Thresholds) *desk {
	d := &desk{Engine: misuse.New(t, calendar.Shipped())}
	return d.at("2026-03-03 10:00")
}

func (d *desk) at(clock string) *desk {
	var err error
	if d.now, err = time.ParseInLocation("2006-01-02 15:04", clock, exchange.Zone()); err != nil {
		panic(err)
	}
	return d
}

type edit = func(*misuse.Event)

// read sends n accesses, by default each about a new person in a new case under a new self-registered duty.
func (d *desk) read(n int, every time.Duration, edits ...edit) {
	for range n {
		d.rows++
		id := fmt.Sprint(d.rows)
		e := misuse.Event{Row: d.rows, Time: d.now.UTC(), Actor: misuse.Actor{Dept: "zhujian", Name: "op-1"},
			Subject: d.rows, Holder: "minzheng", Item: "civil/marriage", Case: exchange.Case(id),
			Outcome: exchange.Allowed, Basis: misuse.Basis{ID: id}}
		for _, change := range edits {
			change(&e)
		}
		for _, f := range d.Observe(e) {
			d.incidents = merge(d.incidents, f)
		}
		d.now = d.now.Add(every)
	}
}

// daily calls work at ten on each of the next n workdays.
func (d *desk) daily(n int, work func()) {
	for days := calendar.Shipped(); n > 0; {
		if workday, _ := days.Workday(d.now); workday {
			work()
			n--
		}
		d.at(d.now.AddDate(0, 0, 1).Format("2006-01-02") + " 10:00")
	}
}

// String lists the incidents as "rows: rule/variant observed/threshold, ...".
func (d *desk) String() string {
	var all []string
	for _, n := range d.incidents {
		var reasons []string
		for _, r := range n.Reasons {
			name := strings.TrimSuffix(string(r.Rule)+"/"+string(r.Variant), "/")
			reasons = append(reasons, fmt.Sprintf("%s %d/%d", name, r.Observed, r.Threshold))
		}
		all = append(all, fmt.Sprintf("%d: %s", len(n.Rows), strings.Join(reasons, ", ")))
	}
	return strings.Join(all, "; ")
}

func oneCase(e *misuse.Event)   { e.Case = "C" }
func onePerson(e *misuse.Event) { e.Subject = 1 << 40 }
func approved(e *misuse.Event)  { e.Approved = true }
func noRecord(e *misuse.Event)  { e.Outcome = exchange.NoRecord }
func denied(e *misuse.Event)    { e.Outcome, e.Basis = exchange.Refused, misuse.Basis{} }
func withdrawn(e *misuse.Event) { e.Outcome, e.Withdrawn = exchange.Refused, true }
func online(e *misuse.Event)    { e.Basis.Kind = misuse.OnlineConsent }
func watched(e *misuse.Event)   { e.Watched = true }
func by(name string) edit       { return func(e *misuse.Event) { e.Actor.Name = name } }
func families(size uint64) edit {
	return func(e *misuse.Event) { e.Case = exchange.Case(fmt.Sprint((e.Row - 1) / size)) }
}
func witness(second string) edit {
	return func(e *misuse.Event) {
		e.Basis.Kind, e.Basis.Witnesses = misuse.CounterConsent, [2]string{e.Actor.Name, second}
	}
}

type scenario struct {
	name string
	play func(*desk)
	want string
}

func play(t *testing.T, scenarios []scenario) {
	for _, s := range scenarios {
		t.Run(s.name, func(t *testing.T) {
			d := newDesk(misuse.Thresholds{})
			if s.play(d); d.String() != s.want {
				t.Errorf("got %q, want %q", d, s.want)
			}
		})
	}
}

func TestVolume(t *testing.T) {
	const run = 15 * time.Second
	play(t, []scenario{
		{"40 people in one case", func(d *desk) { d.read(40, run/40, oneCase) },
			"40: bulk-reads 40/12, case-subjects 40/9"},
		{"40 people in 40 cases", func(d *desk) { d.read(40, run/40) }, "40: bulk-reads 40/12"},
		{"20 people in 20 cases", func(d *desk) { d.read(20, run/20) }, "20: bulk-reads 20/12"},
		{"12 people in one case", func(d *desk) { d.read(12, run/12, oneCase) },
			"12: bulk-reads 12/12, case-subjects 12/9"},
		{"12 people in 12 cases", func(d *desk) { d.read(12, run/12) }, "12: bulk-reads 12/12"},
		{"denied requests count", func(d *desk) { d.read(12, time.Second, denied) }, "12: bulk-reads 12/12"},
		{"a case every 20 seconds", func(d *desk) { d.read(10, 20*time.Second) }, "10: bulk-reads/cases 10/10"},
		{"a family of five with four items each, none on record", func(d *desk) {
			d.read(20, run/20, oneCase, noRecord, func(e *misuse.Event) { e.Subject %= 5 })
		}, ""},
		{"a busy counter", func(d *desk) { d.read(600, 40*time.Second, families(3)) }, ""},
		{"an approved batch at night", func(d *desk) {
			d.at("2026-03-03 02:00").read(2000, time.Millisecond, approved, oneCase, noRecord)
		}, ""},
		{"one name in two departments", func(d *desk) {
			d.read(8, time.Second, oneCase)
			d.read(8, time.Second, oneCase, func(e *misuse.Event) { e.Actor.Dept = "renshe" })
		}, ""},
		{"two runs on different days", func(d *desk) { d.daily(2, func() { d.read(12, time.Second) }) },
			"12: bulk-reads 12/12; 12: bulk-reads 12/12"},
		{"far above the operator's usual", func(d *desk) {
			d.daily(6, func() { d.read(4, 5*time.Minute) })
			d.read(70, 45*time.Second)
		}, "70: bulk-reads/above-usual 70/60"},
		{"one case over two weeks", func(d *desk) { d.daily(11, func() { d.read(1, 0, oneCase) }) },
			"11: case-subjects 11/9"},
		{"one person in many cases", func(d *desk) { d.daily(6, func() { d.read(1, 0, onePerson) }) },
			"6: repeat-subject 6/4, rereads 6/6"},
		{"one employer in many cases", func(d *desk) {
			d.read(9, time.Hour, onePerson, func(e *misuse.Event) { e.Organisation = true })
		}, ""},
		{"a watched person, even if approved", func(d *desk) {
			d.daily(2, func() { d.read(1, 0, onePerson, watched, approved) })
		}, "2: watch-listed 1/1"},
		{"an emergency at night", func(d *desk) {
			d.at("2026-03-03 02:00").read(2, time.Minute, onePerson, oneCase,
				func(e *misuse.Event) { e.Basis = misuse.Basis{ID: "E", Kind: misuse.DeclaredEmergency} })
		}, "2: emergency 1/1"},
		{"an officer's reveals", func(d *desk) {
			d.read(11, time.Minute, func(e *misuse.Event) { e.Actor.Officer = true })
		}, "11: bulk-reveals 11/10"},
	})
}

func TestOutcomes(t *testing.T) {
	try := func(d *desk, denials int, every time.Duration, denial edit, success ...edit) {
		d.read(denials, every, onePerson, oneCase, denial)
		d.read(1, 0, append(success, onePerson, oneCase)...)
	}
	play(t, []scenario{
		{"guessed numbers", func(d *desk) {
			d.read(3, time.Minute)
			d.read(7, time.Minute, noRecord)
		}, "7: no-record 7/6"},
		{"a few misses among many", func(d *desk) {
			for range 10 {
				d.read(2, time.Minute)
				d.read(1, time.Minute, noRecord)
			}
		}, ""},
		{"an item that most people lack", func(d *desk) {
			d.read(5, time.Minute, noRecord, by("op-2"))
			d.read(5, time.Minute, noRecord, by("op-3"))
			d.read(30, time.Minute, noRecord)
		}, ""},
		{"three quick denials", func(d *desk) { try(d, 3, time.Second, denied) }, "4: new-basis 3/3"},
		{"two slow denials", func(d *desk) { try(d, 2, time.Hour, denied) }, "3: new-basis 2/2"},
		{"one retry", func(d *desk) { try(d, 2, time.Second, denied) }, ""},
		{"then the person consents", func(d *desk) { try(d, 3, time.Hour, denied, witness("op-2")) }, ""},
		{"the basis stays", func(d *desk) {
			same := func(e *misuse.Event) { e.Basis.ID = "B" }
			try(d, 4, time.Hour, func(e *misuse.Event) { denied(e); same(e) }, same)
		}, ""},
		{"a duty replaces a withdrawn consent", func(d *desk) { try(d, 1, time.Hour, withdrawn) },
			"2: new-basis/withdrawal 1/1"},
		{"a consent replaces it", func(d *desk) { try(d, 1, time.Hour, withdrawn, online) }, ""},
		{"the denial is two days old", func(d *desk) { try(d, 1, 2*day, withdrawn) }, ""},
	})
}

func TestTimes(t *testing.T) {
	two := func(clock string, edits ...edit) func(*desk) {
		return func(d *desk) { d.at(clock).read(2, time.Minute, edits...) }
	}
	const flagged = "2: off-hours 2/2"
	play(t, []scenario{
		{"night", func(d *desk) { d.at("2026-03-03 05:59").read(1, 0) }, "1: off-hours/night 1/1"},
		{"an online application at night", two("2026-03-03 02:00", online), ""},
		{"a workday morning, which is before midnight in UTC", two("2026-03-02 07:30"), ""},
		{"Sunday", two("2026-03-08 10:00"), flagged},
		{"a holiday on a Thursday", two("2026-10-01 10:00"), flagged},
		{"a moved workday on a Saturday", two("2026-10-10 10:00"), ""},
		{"a holiday of a year from the baseline", func(d *desk) {
			days, err := calendar.Shipped().With(calendar.Year{Year: 2031, Notice: "test",
				Off: []calendar.Span{{From: "2031-03-04", To: "2031-03-04"}}})
			if err != nil {
				t.Fatal(err)
			}
			d.SetCalendar(days)
			two("2031-03-04 10:00")(d)
		}, flagged},
		{"one family on Sunday", func(d *desk) { d.at("2026-03-08 10:00").read(5, time.Second, oneCase) }, ""},
		{"an evening visit", two("2026-03-03 21:00"), flagged},
		{"overtime ends at midnight", func(d *desk) { d.at("2026-03-03 17:00").read(8, time.Hour) },
			"1: off-hours/night 1/1"},
		{"three colleagues on Sunday", func(d *desk) {
			d.at("2026-03-08 10:00")
			for range 4 {
				for _, name := range []string{"op-1", "op-2", "op-3"} {
					d.read(1, time.Minute, by(name))
				}
			}
		}, ""},
		{"Saturday opening is learned", func(d *desk) {
			for i, date := range []string{"03-07", "03-14", "03-21", "03-28"} {
				two("2026-"+date+" 10:00", by(fmt.Sprint("op-", i)))(d)
			}
		}, flagged + "; " + flagged + "; " + flagged},
		{"a dormant account", func(d *desk) {
			d.read(1, 70*day)
			d.read(3, 2*time.Hour)
		}, "3: dormant 70/60"},
		{"an account that is always rarely used", func(d *desk) {
			d.read(1, 49*day)
			d.read(2, 70*day)
		}, ""},
	})
}

func TestWitnesses(t *testing.T) {
	settle := func(d *desk) {
		d.daily(30, func() {
			d.read(1, time.Hour, witness("op-2"))
			d.read(1, time.Hour, by("op-3"))
		})
	}
	play(t, []scenario{
		{"no usual partner yet", func(d *desk) { d.read(5, time.Hour, witness("op-9")) }, ""},
		{"an outsider", func(d *desk) {
			settle(d)
			d.read(3, time.Hour, witness("op-9"))
		}, "3: witness-pair 3/3"},
		{"a colleague stands in", func(d *desk) {
			settle(d)
			d.read(8, time.Hour, witness("op-3"))
		}, ""},
		{"a colleague although the partner is there", func(d *desk) {
			settle(d)
			for range 6 {
				d.read(1, 10*time.Minute, witness("op-3"))
				d.read(1, 10*time.Minute, witness("op-2"))
			}
		}, "6: witness-pair 6/6"},
		{"new staff", func(d *desk) {
			settle(d)
			d.read(1, time.Hour, by("op-9"))
			d.read(6, time.Hour, witness("op-9"))
		}, ""},
	})
}

func TestEvidence(t *testing.T) {
	play(t, []scenario{
		{"forgotten rows do not count", func(d *desk) {
			d.read(8, time.Second, oneCase)
			d.Forget(map[uint64]bool{1: true, 2: true})
			d.read(3, time.Second, oneCase)
		}, "9: case-subjects 9/9"},
		{"reviewed rows do not count", func(d *desk) {
			d.read(20, time.Second, oneCase, func(e *misuse.Event) { e.Reviewed = true })
			d.read(1, 0, oneCase)
		}, ""},
		{"details that come days late are no burst", func(d *desk) {
			d.read(1, 0)
			d.read(15, 0, func(e *misuse.Event) { e.Time = e.Time.Add(-day + time.Duration(e.Row)*10*time.Minute) })
		}, ""},
		{"history is cited once it matters", func(d *desk) {
			for d.rows = 1; d.rows <= 20; d.rows++ {
				d.Learn(misuse.Event{Row: d.rows, Time: d.now.Add(-day), Subject: d.rows, Case: "C",
					Actor: misuse.Actor{Dept: "zhujian", Name: "op-1"}, Outcome: exchange.Allowed})
			}
			d.read(1, 0, oneCase)
		}, "21: case-subjects 21/9"},
	})
}

func TestLongIncident(t *testing.T) {
	d := newDesk(misuse.Thresholds{})
	d.read(misuse.MaxRows+10, time.Millisecond)
	n := d.incidents[0]
	if len(d.incidents) != 1 || len(n.Rows) != misuse.MaxRows || !n.Has(d.rows) || n.Has(d.rows+1) {
		t.Fatalf("got %s, which ends at row %d of %d", d, n.Last().Row, d.rows)
	}
	if n.Add(misuse.Finding{Reason: n.Reasons[0], Actor: n.Actor, Evidence: []misuse.Evidence{n.Rows[0], n.Last()}}) {
		t.Error("known rows changed the incident")
	}
	all := map[uint64]bool{}
	for _, row := range n.Rows {
		all[row.Row] = true
	}
	if !n.Remove(all) || n.Actor.Name != "" || n.Has(d.rows) {
		t.Errorf("after the erasure: %+v", n)
	}
}

func TestThresholds(t *testing.T) {
	d := newDesk(misuse.Thresholds{SubjectsPerCase: 3, Disabled: []misuse.Rule{misuse.BulkReads}})
	if d.read(40, time.Second, oneCase); d.String() != "40: case-subjects 40/3" {
		t.Errorf("got %q", d)
	}
	if err := (misuse.Thresholds{}).Check(); err != nil {
		t.Errorf("the defaults: %v", err)
	}
	for want, bad := range map[string]misuse.Thresholds{
		"ascending order": {WorkEnds: 5},
		`"bulk"`:          {Disabled: []misuse.Rule{"bulk"}},
		"want 1 to 100":   {NoRecordPercent: 101},
	} {
		if err := bad.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %s", bad, err, want)
		}
	}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[misuse.Thresholds]())[1:] {
		var bad misuse.Thresholds
		reflect.ValueOf(&bad).Elem().FieldByIndex(field.Index).SetInt(-1)
		key, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		if err := bad.Check(); err == nil || !slices.Contains(strings.Fields(err.Error()), "flags."+key) {
			t.Errorf("negative %s: got %v", key, err)
		}
	}
}

// merge adds a finding to the latest related incident, or to a new one.
func merge(list []*misuse.Incident, f misuse.Finding) []*misuse.Incident {
	for _, n := range slices.Backward(list) {
		if n.Related(f) {
			n.Add(f)
			return list
		}
	}
	n := &misuse.Incident{}
	n.Add(f)
	return append(list, n)
}
