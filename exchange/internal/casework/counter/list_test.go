package counter

import (
	"context"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/casework/casefile/casefiletest"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/ledger"
)

func TestCounterListsItsCasesNewestFirst(t *testing.T) {
	t.Parallel()
	p, db := casefiletest.Local(t)
	journal, err := event.Open(event.Config{DB: db, Engine: p.Engine, Clock: p.Clock})
	if err != nil {
		t.Fatal(err)
	}
	store := casework.New(casework.Config{Member: p, DB: db, Journal: journal}).Store()
	r, _ := casefiletest.Sample()
	var want, got []string
	for i := range 2*counterPage + 3 {
		r.ID = ledger.ID{byte(i + 1)}
		r.System = casefile.CounterSystem + "town"
		if i%2 == 0 {
			r.System = casefile.CounterSystem
			want = slices.Insert(want, 0, r.ID.String())
		}
		for _, r.State = range []cases.State{cases.Draft, cases.Open} { // a counter lists a case from its draft on
			if err := store.Commit(&r); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := store.Delete(&r); err != nil {
		t.Fatal(err)
	}
	desk := Desk{member: p, store: store, Caller: cases.Caller{System: casefile.CounterSystem, Unit: r.Unit}}
	first, cursor, err := desk.Find(t.Context(), "", "", nil)
	second, end, secondErr := desk.Find(t.Context(), "", cursor, nil)
	for _, c := range slices.Concat(first, second) {
		got = append(got, c.ID)
	}
	if err != nil || secondErr != nil || len(first) != counterPage || end != "" || !slices.Equal(got, want[1:]) {
		t.Errorf("got %v, %v, %v; want %v in two pages", got, err, secondErr, want[1:])
	}

	var audited []string
	desk.cfg.Audit = func(_ context.Context, _ exchange.Viewing, subject string) error {
		audited = append(audited, subject)
		return nil
	}
	for _, c := range []struct {
		name, cursor string
		clerks       []exchange.Operator
		want         int
		subject      string
	}{
		{r.People[0].Name + " ", "", nil, counterPage, r.People[0].Subject.Key()},
		{r.People[0].Name, cursor, nil, len(second), r.People[0].Subject.Key()},
		{"刘敏", "", []exchange.Operator{"op-other", r.Staff.Operator}, counterPage, ""},
		{"刘敏", "", nil, 0, ""},
	} {
		audited = nil
		list, _, err := desk.Find(t.Context(), c.name, c.cursor, c.clerks)
		if err != nil || len(list) != c.want || !slices.Equal(audited, []string{c.subject}) {
			t.Errorf("%+v: %d cases, recorded under %q, %v", c, len(list), audited, err)
		}
	}
}
