package misuse_test

import (
	"fmt"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/misuse"
)

func inTurn(e *misuse.Event)         { e.Actor.Name = fmt.Sprint("op-", e.Row%5) }
func as(role misuse.CaseRole) edit   { return func(e *misuse.Event) { e.Role = role } }
func related(r misuse.Relation) edit { return func(e *misuse.Event) { e.Relation = r } }

func TestGroups(t *testing.T) {
	varied := func(e *misuse.Event) { e.Unit, e.System = exchange.Unit(e.Actor.Name), e.Actor.Name }
	for scope, common := range map[misuse.Scope]edit{misuse.CaseScope: oneCase, misuse.DepartmentScope: varied,
		misuse.UnitScope:   func(e *misuse.Event) { e.Unit = "hall" },
		misuse.SystemScope: func(e *misuse.Event) { e.System = "housing" }} {
		d := newDesk(misuse.Thresholds{})
		d.read(40, 300*time.Millisecond, inTurn, varied, common)
		if len(d.incidents) != 1 || d.incidents[0].Actor.Scope != scope || len(d.incidents[0].Rows) != 40 {
			t.Errorf("%s: got %q", scope, d)
		}
	}
	d := newDesk(misuse.Thresholds{})
	if d.daily(9, func() { d.read(40, time.Second, inTurn) }); len(d.incidents) != 5 {
		t.Errorf("a daily rush is usual after five days: got %q", d)
	}
}

func TestReplayedBurstRaisesNoGroupFlag(t *testing.T) {
	d := newDesk(misuse.Thresholds{})
	for d.rows = 1; d.rows <= 40; d.rows++ {
		d.Learn(misuse.Event{Row: d.rows, Time: d.now, Subject: d.rows,
			Actor: misuse.Actor{Dept: "zhujian", Name: "old"}})
	}
	if d.read(20, time.Second, inTurn); len(d.incidents) > 0 {
		t.Errorf("got %q", d)
	}
}

func TestSlowMisuse(t *testing.T) {
	work := func(d *desk, role misuse.CaseRole, days, lookups int, edits ...edit) {
		d.daily(days, func() {
			d.read(lookups, 10*time.Minute, append(edits, as(misuse.NoCase))...)
			d.read(10, 10*time.Minute, as(role))
		})
	}
	play(t, []scenario{
		{"one consent every week", func(d *desk) { d.read(7, 7*day, onePerson, oneCase, online) }, "6: rereads 6/6"},
		{"a monthly check", func(d *desk) { d.read(12, 28*day, onePerson, oneCase, online) }, ""},
		{"a new application every week", func(d *desk) { d.read(12, 7*day, onePerson, online, inTurn) },
			"12: rereads/any-basis 12/12"},
		{"a stranger to the case, even with consent and approval", func(d *desk) {
			d.read(1, 0, as(misuse.Stranger), online, approved)
		}, "1: non-party 1/1"},
		{"a relative, even in their case", func(d *desk) {
			d.read(1, 0, related(misuse.Relative), as(misuse.Party), approved)
		}, "1: own-record/relative 1/1"},
		{"a colleague in their case", func(d *desk) { d.read(1, 0, related(misuse.Colleague), as(misuse.Party)) }, ""},
		{"one stranger a day", func(d *desk) {
			work(d, misuse.Party, 30, 0)
			work(d, misuse.Party, 12, 1)
		}, "12: unknown-case 12/1"},
		{"one stranger a day, with made-up consents", func(d *desk) {
			work(d, misuse.Party, 30, 0)
			work(d, misuse.Party, 12, 1, witness("op-2"))
		}, "12: unknown-case 12/1"},
		{"a department that keeps its cases elsewhere", func(d *desk) { work(d, misuse.NoCase, 40, 1) }, ""},
	})
}
