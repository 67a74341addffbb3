package broker

import (
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

func TestSharedViews(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		begun := w.now()
		index := func(ledger.Entry) {}
		record := func(at exchange.Dept, secret, subject string) error {
			return w.sites[at].broker.views.Shared(asker, []byte(secret), begun, index)(t.Context(),
				exchange.Viewing{Action: "search", Sight: exchange.BySystem, By: "portal"}, subject)
		}
		adds := func(want int, when string, at exchange.Dept, secret, subject string) {
			t.Helper()
			before := len(w.viewings(at))
			w.delivered() // a member shares only an entry that it has verified
			w.ok(record(at, secret, subject))
			if added := len(w.viewings(at)) - before; added != want {
				t.Errorf("%s: %d new entries, want %d", when, added, want)
			}
		}
		adds(1, "the author", asker, "a", wife().ID)
		adds(0, "a member", holder, "a", wife().ID)
		shared := w.viewings(holder)[0]
		mark := func(at, author exchange.Dept) string {
			v, err := w.sites[at].broker.views.DescribeEntry(author, shared.ID, exchange.Viewing{})
			w.ok(err)
			return v.For[exchange.LookedFor]
		}
		if m := mark(holder, asker); m == "" || m == mark(asker, asker) || mark(other, asker)+mark(holder, other) != "" {
			t.Error("only those who were asked must know the person, each by its own mark and under that entry alone")
		}
		adds(1, "another person", holder, "a", stranger().ID)
		adds(1, "a login that the author has not recorded", holder, "b", wife().ID)
		if !viewlog.IsShared(shared) || viewlog.IsShared(w.viewings(holder)[1]) {
			t.Error("only the author's entry must count as shared")
		}

		w.setFate(func(exchange.Dept) fate { return refuse })
		for _, at := range []exchange.Dept{asker, holder} {
			if err := record(at, "c", wife().ID); !exchange.Is(err, exchange.Unavailable) {
				t.Errorf("%s without a quorum: %v", at, err)
			}
		}
		w.setFate(nil)
		adds(1, "the author's retry", asker, "c", wife().ID)

		index = func(ledger.Entry) { w.pass(viewlog.CopyWithin) }
		adds(1, "a record that was stored too late", other, "a", wife().ID)
		adds(1, "an old entry", holder, "a", wife().ID)

		s := w.sites[holder]
		authors := map[ledger.ID]exchange.Dept{}
		s.reconfigure(func(c *siteConfig) {
			c.Broker.BodyErased = func(author exchange.Dept, entry ledger.ID) { authors[entry] = author }
		})
		w.clock.Add((181 * 24 * time.Hour).Milliseconds())
		w.ok(s.broker.views.Sweep(t.Context()))
		if len(s.store.rows[store.KindViewing]) > 0 || authors[shared.ID] != asker {
			t.Error("a record under another member's entry outlives the retention period")
		}
	})
}
