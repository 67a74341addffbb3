package broker

import (
	"fmt"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/disposal"
	"xinqiao/ledger"
)

// overdueAt lists the accesses whose data a department sees as kept for too long.
func (w *world) overdueAt(dept exchange.Dept) (at []uint64) {
	w.t.Helper()
	w.delivered()
	list, next, err := w.sites[dept].broker.Overdue(w.t.Context(), exchange.Page{})
	if err != nil || next != "" {
		w.t.Fatalf("overdue: %v, and more behind %q", err, next)
	}
	for _, o := range list {
		if o.Holder != holder || o.Requester != asker || o.Exchange == "" || o.Case == "" || o.Until.After(w.now()) {
			w.t.Errorf("%s sees %+v", dept, o)
		}
		at = append(at, o.Access)
	}
	return at
}

// certified lets a day pass, in which the asker certifies what it has disposed of, and hands
// the certificates on the ledger to the holder's broker, as its node does.
func (w *world) certified() (n int) {
	w.t.Helper()
	w.pass(disposal.CertifyWithin)
	w.ok(w.sites[asker].broker.certify(w.t.Context()))
	w.delivered()
	l := w.sites[holder].ledger
	for i := range l.Size() {
		_, e, err := ledger.DecodeLeaf(must[[]byte](w.t)(l.Leaf(i)))
		w.ok(err)
		if e.Ack != nil && e.Ack.Disposed != "" && e.Ack.Holder == holder {
			w.ok(w.sites[holder].broker.Disposed(e.Author, e.Ack.Entries))
			n++
		}
	}
	return n
}

// TestDisposal: when the time of an answer is over, both parties see that, until who has the
// data certifies that it is gone; and then this node has no copy either.
func TestDisposal(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a, early := w.asks(asker, "ZJ-1"), w.asks(asker, "ZJ-2")
		b := w.sites[asker].broker
		// The purpose is achieved.
		if c, err := b.Dispose(t.Context(), "counter", exchange.DisposalForm{Accesses: []uint64{early.Receipt.Index}, How: exchange.Anonymised}); err != nil || !c.By.Equal(w.now().Add(disposal.CertifyWithin)) {
			t.Fatalf("%+v %v", c, err)
		}
		w.certified()
		w.pass(28 * 24 * time.Hour)
		if at := append(w.overdueAt(asker), w.overdueAt(holder)...); len(at) != 0 {
			t.Errorf("a day too early: %v", at)
		}
		w.pass(24 * time.Hour)
		for _, dept := range []exchange.Dept{asker, holder} {
			if at := w.overdueAt(dept); len(at) != 1 || at[0] != a.Receipt.Index {
				t.Errorf("%s sees %v", dept, at)
			}
		}
		if own, others, err := w.sites[asker].broker.OverdueStats(); err != nil || own != 0 || others != 0 {
			t.Errorf("whoever disposes of data each night is late: %d, %d, %v", own, others, err)
		}
		for day, late := range []map[exchange.Dept][2]int64{{asker: {1, 0}, holder: {}, other: {}}, {asker: {1, 0}, holder: {0, 1}, other: {}}} {
			w.pass(24 * time.Hour)
			for dept, want := range late {
				if own, others, err := w.sites[dept].broker.OverdueStats(); err != nil || [2]int64{own, others} != want {
					t.Errorf("%d days late, %s counts %d and %d: %v", day+1, dept, own, others, err)
				}
			}
		}
		form := exchange.DisposalForm{Accesses: []uint64{a.Receipt.Index}, How: exchange.Destroyed}
		for _, dept := range []exchange.Dept{holder, other} {
			if _, err := w.sites[dept].broker.Dispose(t.Context(), "x", form); !exchange.Is(err, exchange.NotFound) {
				t.Errorf("%s certifies what it never got: %v", dept, err)
			}
		}
		w.ok(w.sites[holder].broker.Disposed(other, []ledger.ID{must[ledger.ID](t)(ledger.ParseID(a.Receipt.Entry))}))
		if len(w.overdueAt(holder)) != 1 {
			t.Error("a third department certifies in the requester's place")
		}
		due := len(w.due())
		if _, err := b.Dispose(t.Context(), "counter", form); err != nil {
			t.Fatal(err)
		}
		if n := w.certified(); n != 2 || len(w.overdueAt(asker)) != 0 || len(w.overdueAt(holder)) != 0 {
			t.Errorf("after %d certificates something is overdue", n)
		}
		if _, err := b.Answered(t.Context(), "counter", a.ID); !exchange.Is(err, exchange.NotFound) {
			t.Errorf("the answer is given again: %v", err)
		}
		if len(w.due()) != due {
			t.Error("the person need not be told any more")
		}
	})
}

// TestDisposalLinksNothing: what is disposed of together has neither a certificate together nor
// certificates side by side, though the node was away when they were due.
func TestDisposalLinksNothing(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		form := exchange.DisposalForm{How: exchange.Destroyed}
		for i := range 8 {
			form.Accesses = append(form.Accesses, w.asks(asker, exchange.Case(fmt.Sprint("ZJ-", i))).Receipt.Index)
		}
		must[exchange.Certified](t)(w.sites[asker].broker.Dispose(t.Context(), "counter", form))
		w.sites[asker].restart()
		if at := w.overdueAt(asker); len(at) != 0 {
			t.Errorf("disposed of, and overdue: %v", at)
		}
		l := w.sites[other].ledger
		seen, hours := map[ledger.ID]bool{}, 0
		for range 25 {
			size := l.Size()
			w.ok(w.sites[asker].broker.certify(t.Context()))
			w.delivered()
			before := len(seen)
			for i := size; i < l.Size(); i++ {
				_, e, err := ledger.DecodeLeaf(must[[]byte](t)(l.Leaf(i)))
				w.ok(err)
				if e.Ack == nil || len(e.Ack.Entries) != 1 || e.Ack.Disposed != exchange.Destroyed {
					t.Fatalf("an entry tells of several accesses: %+v", e.Ack)
				}
				seen[e.Ack.Entries[0]] = true
			}
			if len(seen) > before {
				hours++
			}
			w.pass(time.Hour)
		}
		if len(seen) != len(form.Accesses) || hours < 2 {
			t.Errorf("%d certificates in %d hours", len(seen), hours)
		}
	})
}

// TestDisposalOfCorrections: what a department has destroyed is not left in what it said about
// it, nor said again.
func TestDisposalOfCorrections(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a := w.asks(asker, "ZJ-1")
		w.file(a)
		w.spoken()
		b := w.sites[asker].broker
		must[exchange.Certified](t)(b.Dispose(t.Context(), "counter", exchange.DisposalForm{Accesses: []uint64{a.Receipt.Index}, How: exchange.Destroyed}))
		if got := w.corrections(asker); len(got) != 1 || got[0].State != exchange.CorrectionAsked || got[0].Subject != nil || got[0].Value != "" || got[0].Wish != "" || got[0].Evidence != nil {
			t.Errorf("the asker reads %+v", got)
		}
		if got := w.corrections(holder); len(got) != 1 || got[0].Value != "divorced" {
			t.Errorf("the holder reads %+v", got)
		}
		if _, err := b.FileCorrection(t.Context(), "counter", wrong(a)); !exchange.Is(err, exchange.NotFound) {
			t.Errorf("filed about what is gone: %v", err)
		}
	})
}

// TestRetention: how long an answer is kept comes from its holder, who could write anything.
func TestRetention(t *testing.T) {
	t.Parallel()
	from := time.Date(2026, 1, 31, 9, 0, 0, 0, time.UTC)
	for span, want := range map[string]time.Time{"P30D": from.AddDate(0, 0, 30), "P1Y2M": from.AddDate(1, 0, 0).AddDate(0, 2, 0), "P2W": from.AddDate(0, 0, 14),
		"": from, "P": from, "forever": from, "P99999D": from, "PT1H": from} {
		if got := local.AddPeriod(from, span); !got.Equal(want) {
			t.Errorf("%q: %s, want %s", span, got, want)
		}
	}
}
