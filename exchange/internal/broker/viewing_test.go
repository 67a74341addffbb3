package broker

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy/profile"
)

func keepLogs(_ profile.Profile, at time.Time) time.Time { return at.Add(180 * 24 * time.Hour) }

// viewings lists those that a node's replica holds.
func (w *world) viewings(at exchange.Dept) (list []ledger.Entry) {
	w.t.Helper()
	w.delivered()
	l := w.sites[at].ledger
	for i := range l.Size() {
		_, e, err := ledger.DecodeLeaf(must[[]byte](w.t)(l.Leaf(i)))
		w.ok(err)
		if e.View != nil {
			list = append(list, e)
		}
	}
	return list
}

// TestWhoLooked: whoever looks at what the ledger says of people is on record by name at their own
// department, and nowhere else, before they see anything.
func TestWhoLooked(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		s := w.sites[holder]
		look := func(action, who, subject string, at map[string]string) error {
			return s.broker.views.Record(t.Context(), exchange.Viewing{Action: action, Entries: 3, Sight: exchange.ByOfficer, By: who, For: at}, subject)
		}
		want := func(when string, n int) ledger.Entry {
			t.Helper()
			list := w.viewings(other)
			if len(list) != n {
				t.Fatalf("%s: %d viewings on the ledger, want %d", when, len(list), n)
			}
			return list[n-1]
		}
		inCase := map[string]string{"case": string(testCase)}

		w.setFate(func(exchange.Dept) fate { return refuse })
		if err := look("search", "li", "", inCase); !exchange.Is(err, exchange.Unavailable) {
			t.Fatalf("a search that is not recorded: %v", err)
		}
		w.setFate(nil)
		w.ok(look("search", "li", "", inCase))
		first := want("tried again after a refusal", 1)
		if len(inCase) != 1 {
			t.Error("the conditions of the caller have changed")
		}
		w.ok(look("search", "li", "", inCase))
		want("the next page", 1)
		w.ok(look("search", "wang", "", inCase))
		want("another officer", 2)
		w.ok(look("search", "li", "", map[string]string{"case": "another"}))
		want("another case", 3)
		w.ok(look("export", "li", "", inCase))
		w.ok(look("export", "li", "", inCase))
		want("each file that leaves", 5)
		w.pass(15 * time.Minute)
		w.ok(look("search", "li", "", inCase))
		want("later", 6)

		w.ok(look("search", "li", "", map[string]string{"case": "one more"}))
		w.ok(look("search", "li", "", map[string]string{"case": "one more"}))
		want("a repeated search", 7)

		s.exhaustViews("li")
		if err := look("search", "li", "", map[string]string{"case": "too many"}); exchange.AsError(err).Code != exchange.CodeViews {
			t.Errorf("more in a day than there is room for: %v", err)
		}
		w.ok(look("search", "wang", "", map[string]string{"case": "too many"}))
		want("somebody else", 8)
		w.pass(24 * time.Hour)
		w.ok(look("search", "li", "", map[string]string{"case": "too many"}))
		want("on the next day", 9)

		got, err := s.broker.views.Describe(first.ID, exchange.Viewing{Action: "search", Entries: 3})
		w.ok(err)
		if diff := cmp.Diff(exchange.Viewing{Action: "search", Entries: 3, Sight: exchange.ByOfficer, By: "li", For: inCase}, got); diff != "" {
			t.Error(diff)
		}
		if got, err := w.sites[asker].broker.views.Describe(first.ID, exchange.Viewing{}); err != nil || got.By != "" || got.For != nil {
			t.Errorf("another department knows who has looked: %+v, %v", got, err)
		}
		w.committedTo(s, first)
	})
}

// TestListsOfPeople: a system that comes every minute for whom to tell leaves an entry in a quarter of an hour,
// gets nothing without one, and is not kept from telling people because it has looked at too much else.
func TestListsOfPeople(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b := w.sites[asker].broker
		w.setFate(func(exchange.Dept) fate { return refuse })
		w.ok(b.views.RecordList(t.Context(), "sms", "due", 0))
		if err := b.views.RecordList(t.Context(), "sms", "due", 1); !exchange.Is(err, exchange.Unavailable) {
			t.Errorf("people are listed without a record: %v", err)
		}
		w.setFate(nil)
		w.sites[asker].exhaustViews("sms")
		for i := range 30 {
			w.ok(b.views.RecordList(t.Context(), "sms", "due", i+1))
			w.pass(time.Minute)
		}
		w.ok(b.views.RecordList(t.Context(), "sms", "inquiries", 1))
		if n := len(w.viewings(asker)); n != 3 {
			t.Errorf("%d viewings, want 3", n)
		}
	})
}

// committedTo: the kept record opens the entry's commitment, and another name does not.
func (w *world) committedTo(s *site, e ledger.Entry) {
	w.t.Helper()
	raw, _, err := s.store.Get(store.KindViewing, e.ID[:])
	w.ok(err)
	const salt, by = 1, 3 // CBOR keys
	var l map[uint64]any
	w.ok(canon.Unmarshal(must[[]byte](w.t)(s.keys.OpenLocal(store.KindViewing, e.ID[:], raw[8:])), &l))
	opens := func() bool {
		return gm.Commit(w.engine, ledger.DomainView, l[salt].([]byte), canon.MustMarshal(l)) == e.View.Body
	}
	if !opens() {
		w.t.Error("the record does not open the entry's commitment")
	}
	if l[by] = "somebody else"; opens() {
		w.t.Error("the entry would stand for another officer as well")
	}
}

// TestLookedForPerson: the record says that two searches were for one person, and not for whom. It goes
// when logs need not be kept any more; the entry stays.
func TestLookedForPerson(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		s := w.sites[holder]
		for _, look := range []struct{ who, subject string }{{"li", wife().ID}, {"wang", wife().ID}, {"li", stranger().ID}} {
			w.ok(s.broker.views.Record(t.Context(), exchange.Viewing{Action: "search", Sight: exchange.BySystem, By: look.who}, look.subject))
		}
		marks := func() (list []string) {
			for _, e := range w.viewings(holder) {
				v, err := s.broker.views.Describe(e.ID, exchange.Viewing{})
				w.ok(err)
				list = append(list, v.For["person"])
			}
			return list
		}
		m := marks()
		if len(m) != 3 || m[0] == "" || m[0] != m[1] || m[0] == m[2] || strings.Contains(strings.Join(m, " "), wife().ID) {
			t.Errorf("marks %q", m)
		}
		for _, raw := range s.store.rows[store.KindViewing] {
			if bytes.Contains(raw, []byte(wife().ID)) || bytes.Contains(raw, []byte("wang")) {
				t.Error("the disk tells who looked, or for whom")
			}
		}
		var closed []ledger.ID
		s.reconfigure(func(c *siteConfig) {
			c.Broker.BodyErased = func(_ exchange.Dept, entry ledger.ID) { closed = append(closed, entry) }
		})
		w.clock.Add((180*24*time.Hour - time.Second).Milliseconds())
		w.ok(s.broker.views.Sweep(t.Context()))
		if !slices.Equal(marks(), m) {
			t.Error("forgotten before its time")
		}
		w.clock.Add(time.Second.Milliseconds())
		w.ok(s.broker.views.Sweep(t.Context()))
		if left := marks(); !slices.Equal(left, make([]string, 3)) || len(s.store.rows[store.KindViewing]) > 0 || len(closed) != 3 {
			t.Errorf("after its time: %q, %d records, %d no longer searched by", left, len(s.store.rows[store.KindViewing]), len(closed))
		}
	})
}

// exhaustViews uses up a viewer's daily quota.
func (s *site) exhaustViews(viewer string) {
	for s.broker.views.Quota.Take(viewer, s.w.now()) {
	}
}
