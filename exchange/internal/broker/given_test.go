package broker

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/ledger/store"
)

// TestGiven: who has lost the number of a consent is found it by the officers of the department
// that registered it, and of no other; that somebody has looked is on record before they see it.
func TestGiven(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.withUnits()
		duty := exchange.DutyForm{Covered: w.form(1).Covered, Statutes: []exchange.Statute{{Act: "an act", Article: "Art. 7", Duty: "to verify"}}}
		must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.RegisterDuty(t.Context(), "counter", "duty",
			duty))
		strangers := w.form(1)
		strangers.Subject = stranger()
		must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.Register(t.Context(), "counter", "stranger",
			strangers))
		first, towns, gone := w.consent(2), w.consentFor(town, 3), w.consent(4)
		w.withdrawBy(asker, gone)
		w.sites[asker].restart()
		find := func(at exchange.Dept, q exchange.GivenSearch) (ids []string, err error) {
			list, err := w.sites[at].broker.consents.SearchConsents(t.Context(), "counter", q)
			for _, g := range list {
				f := w.form(1)
				if g.Provider != holder || g.State != "active" || cmp.Diff(f.Views, g.Views) != "" || g.Case != f.Case || g.Matter != f.Matter || !slices.Equal(g.Purposes, f.Purposes) {
					t.Errorf("found %+v", g)
				}
				ids = append(ids, g.ID)
			}
			return ids, err
		}
		look := exchange.GivenSearch{Subject: wife(), Channel: "window", Officer: handler}
		seen := len(w.viewings(asker))

		for _, nobody := range []exchange.Operator{"", "op-none"} {
			q := look
			q.Officer = nobody
			if _, err := find(asker, q); !exchange.Is(err, exchange.Invalid) {
				t.Errorf("%q looks: %v", nobody, err)
			}
		}
		w.setFate(func(exchange.Dept) fate { return refuse })
		if ids, err := find(asker, look); !exchange.Is(err, exchange.Unavailable) || len(ids) > 0 {
			t.Errorf("shown without a record: %v, %v", ids, err)
		}
		w.setFate(nil)
		all := must[[]string](t)(find(asker, look))
		if !slices.Equal(all, []string{towns, first}) {
			t.Errorf("found %v, want %v", all, []string{towns, first})
		}
		list := w.viewings(asker)
		if len(list) != seen+1 {
			t.Fatalf("%d viewings on the ledger, want %d", len(list), seen+1)
		}
		v := must[exchange.Viewing](t)(w.sites[asker].broker.views.Describe(list[seen].ID, exchange.Viewing{}))
		if v.By != "counter" || v.For["officer"] != string(handler) || v.For["person"] == "" || list[seen].View.Rows != 2 {
			t.Errorf("on record is %+v", v)
		}

		within := look
		within.Unit = town
		if ids := must[[]string](t)(find(asker, within)); !slices.Equal(ids, []string{towns}) {
			t.Errorf("the town finds %v", ids)
		}
		within.Unit = village
		if ids := must[[]string](t)(find(asker, within)); len(ids) > 0 {
			t.Errorf("another town finds %v", ids)
		}
		self := exchange.GivenSearch{Subject: wife(), Channel: "authenticated"}
		for name, q := range map[string]exchange.GivenSearch{"a log-in that nothing shows": self, "no channel": {Subject: wife(), Officer: handler, Evidence: []string{"e1"}}} {
			if ids, err := find(asker, q); !exchange.Is(err, exchange.Invalid) || len(ids) > 0 {
				t.Errorf("%s: %v, %v", name, ids, err)
			}
		}
		self.Evidence = []string{"e1", "e2"}
		if ids := must[[]string](t)(find(asker, self)); !slices.Equal(ids, all) {
			t.Errorf("the person themselves finds %v, want %v", ids, all)
		}
		list = w.viewings(asker)
		if v := must[exchange.Viewing](t)(w.sites[asker].broker.views.Describe(list[len(list)-1].ID, exchange.Viewing{})); v.For["consents"] != "authenticated" || v.For["evidence"] != "e1 e2" || v.For["person"] == "" {
			t.Errorf("on record is %+v", v)
		}
		if ids := must[[]string](t)(find(holder, self)); len(ids) > 0 {
			t.Errorf("another department finds %v", ids)
		}
		w.pass(100 * time.Hour)
		if ids := must[[]string](t)(find(asker, look)); len(ids) > 0 {
			t.Errorf("found after their end: %v", ids)
		}
		for key, raw := range w.sites[asker].store.rows[store.KindAuthority] {
			if bytes.Contains([]byte(key), []byte(wife().ID)) || bytes.Contains(raw, []byte(wife().ID)) {
				t.Error("the disk tells who has given a consent")
			}
		}
	})
}
