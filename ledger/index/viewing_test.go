package index

import (
	"slices"
	"testing"

	"xinqiao/exchange"
)

// TestViewings: an officer's viewings are found with what they have asked for. Whoever asks about a
// person or a case alone is not told who else has, and what nobody can tell any more is not found.
func TestViewings(t *testing.T) {
	t.Parallel()
	x := New(tag)
	asked := row(0, "minzheng", "zhujian", "minzheng", exchange.Allowed)
	x.Add(asked)
	x.Open(asked.Author, asked.Entry, Detail{Subject: "A", Case: "c1", Operator: "li"})
	var entries []string
	for i, v := range []exchange.Viewing{
		{Sight: exchange.ByOfficer, By: "li", For: map[string]string{exchange.LookedFor: "mark of A", "authority": "a1"}},
		{Sight: exchange.ByOfficer, By: "wang", For: map[string]string{"case": "c1", "operator": "li"}},
		{Sight: exchange.BySystem, By: "portal", For: map[string]string{exchange.LookedBy: "li"}},
		{Sight: exchange.ByUser, By: "li (root)", For: map[string]string{"entry": "0"}},
		{}, // of a department that tells nobody
	} {
		r := row(uint64(i+1), "minzheng", "", "", exchange.Undecided)
		r.Kind, r.Viewing, entries = "view", &exchange.Viewing{Action: "search"}, append(entries, r.Entry)
		x.Add(r)
		x.AddViewing(r.Author, r.Entry, v)
	}
	want := func(q exchange.LedgerQuery, rows ...uint64) {
		t.Helper()
		if got := all(t, x, q); !slices.Equal(got, rows) || x.Count(q).Rows != len(rows) {
			t.Errorf("%+v finds %v and counts %d, want %v", q, got, x.Count(q).Rows, rows)
		}
	}
	person := exchange.LedgerQuery{Subject: "A", Mark: "mark of A"}
	want(exchange.LedgerQuery{}, 5, 4, 3, 2, 1, 0)
	want(exchange.LedgerQuery{Operator: "li"}, 4, 3, 1, 0)
	want(exchange.LedgerQuery{Operator: "root"}, 4)
	want(exchange.LedgerQuery{Operator: "portal"}, 3)
	want(exchange.LedgerQuery{Operator: "li", Case: "c1"}, 0)
	want(exchange.LedgerQuery{Operator: "wang", Case: "c1"}, 2)
	want(exchange.LedgerQuery{Case: "c1"}, 0)
	want(exchange.LedgerQuery{Case: "c1", Kind: "view"}, 2)
	want(exchange.LedgerQuery{Authority: "a1", Kind: "view"}, 1)
	want(person, 0)
	person.Operator = "li"
	want(person, 1, 0)
	person.Operator, person.Kind = "", "view"
	want(person, 1)
	x.Forget("minzheng", entries[0])
	want(exchange.LedgerQuery{Operator: "li"}, 4, 3, 0)
	want(person)
}

// Operator names are unique only within a department.
func TestOperatorOfDepartment(t *testing.T) {
	t.Parallel()
	x := New(tag)
	for _, r := range []exchange.LedgerRow{
		row(0, "minzheng", "minzheng", "zhujian", exchange.Allowed),
		row(1, "zhujian", "zhujian", "minzheng", exchange.Allowed),
	} {
		x.Add(r)
		x.Open(r.Author, r.Entry, Detail{Operator: "op-0417"})
	}
	view := row(2, "minzheng", "", "", exchange.Undecided)
	view.Kind = "view"
	x.Add(view)
	x.AddViewing(view.Author, view.Entry, exchange.Viewing{Sight: exchange.ByOfficer, By: "op-0417"})
	for dept, want := range map[exchange.Dept][]uint64{"zhujian": {0}, "minzheng": {2, 1}, "": {2, 1, 0}} {
		if got := all(t, x, exchange.LedgerQuery{Dept: dept, Operator: "op-0417"}); !slices.Equal(got, want) {
			t.Errorf("department %q: rows %v, want %v", dept, got, want)
		}
	}
}
