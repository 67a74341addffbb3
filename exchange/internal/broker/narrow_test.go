package broker

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

func oneField() exchange.Narrowing {
	return exchange.Narrowing{Views: []exchange.ItemView{{Item: marriage, View: value("marital_status")}}}
}

// fewer is the question that is still covered then.
func fewer(id string) exchange.Question {
	q := question(id)
	q.Views = q.Views[:1]
	return q
}

func (w *world) narrow(id string, to exchange.Narrowing) exchange.AuthorityInfo {
	w.t.Helper()
	return must[exchange.AuthorityInfo](w.t)(w.sites[asker].broker.consents.Narrow(w.t.Context(), "counter", id,
		atWindow, to))
}

// TestNarrowed: a consent that covers less keeps its number, what was used of it and the
// person's word, and whoever has the number withdraws what there is.
func TestNarrowed(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.strict()
		id, a, h, draft := w.consent(5), w.sites[asker].broker, w.sites[holder].broker, w.draft(holder)
		w.refused(id)
		w.advance(time.Second)
		must[exchange.AuthorityInfo](t)(h.consents.Confirm(t.Context(), "counter", id, exchange.Reply{Given: true, Channel: "sms"}))
		first := must[exchange.Answer](t)(w.askWith("before", question(id)))
		to := oneField()
		to.MaxReads, to.NotAfter = 3, w.now().Add(time.Hour)
		info := w.narrow(id, to)
		if info.ID != id || info.State != string(policy.StateActive) || info.MaxReads != 3 || info.Reads != 1 || !info.NotAfter.Equal(to.NotAfter) ||
			info.Confirmation != exchange.Confirmed || info.Receipt.Index <= first.Receipt.Index {
			t.Errorf("narrowed: %+v", info)
		}
		size := w.sites[asker].ledger.Size()
		if again := w.narrow(id, to); again != info || w.sites[asker].ledger.Size() != size {
			t.Errorf("said again: %+v", again)
		}
		text := must[string](t)(a.consents.PrintedReceipt(t.Context(), id))
		if !strings.Contains(text, id) || !strings.Contains(text, "marital_status") || strings.Contains(text, "spouse_name") {
			t.Errorf("the receipt says\n%s", text)
		}
		w.sites[asker].restart()
		w.wantCodes(w.refused(id), exchange.DenyAuthScope)
		if got, err := w.askWith("before", question(id)); !exchange.Is(err, exchange.Denied) || len(got.Fields) > 0 {
			t.Errorf("an answer from before is given again: %v", err)
		}
		if got := must[exchange.Answer](t)(w.askWith("after", fewer(id))); got.Outcome != exchange.Allowed {
			t.Errorf("what is covered still: %v", got.Reasons)
		}
		w.wantRejudged(draft, "unconfirmed -> allowed", "allowed", "auth-scope", "allowed")
		w.withdrawBy(holder, id)
		if _, err := w.sites[asker].broker.consents.Narrow(t.Context(), "counter", id, atWindow, exchange.Narrowing{MaxReads: 1}); !exchange.Is(err, exchange.Conflict) {
			t.Errorf("narrowed after it was withdrawn: %v", err)
		}
		if got := must[exchange.Answer](t)(w.askWith("over", fewer(id))); got.Outcome != exchange.Refused {
			t.Error("it outlives its withdrawal")
		}
	})
}

// TestNarrowRefuses: more than before is another consent, and only who registered one narrows it.
func TestNarrowRefuses(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id, a := w.consent(5), w.sites[asker].broker
		size := w.sites[asker].ledger.Size()
		for name, to := range map[string]exchange.Narrowing{
			"another field":   {Views: []exchange.ItemView{{Item: marriage, View: value("registered_on")}}},
			"another item":    {Views: []exchange.ItemView{{Item: "civil/adoption-record", View: value("marital_status")}}},
			"another purpose": {Purposes: []exchange.Purpose{"social-subsidy"}},
			"a purpose more":  {Purposes: []exchange.Purpose{purpose, "social-subsidy"}},
			"more reads":      {MaxReads: 6},
			"a later end":     {NotAfter: w.now().Add(73 * time.Hour)},
			"an end before":   {NotAfter: w.now().Add(-time.Hour)},
			"a field twice":   {Views: slices.Repeat(oneField().Views, 2)},
		} {
			if _, err := a.consents.Narrow(t.Context(), "counter", id, atWindow, to); !exchange.Is(err,
				exchange.Invalid) {
				t.Errorf("%s: %v", name, err)
			}
		}
		for _, dept := range []exchange.Dept{holder, other} {
			if _, err := w.sites[dept].broker.consents.Narrow(t.Context(), "counter", id, atWindow, oneField()); !exchange.Is(err, exchange.NotFound) {
				t.Errorf("by %s: %v", dept, err)
			}
		}
		if now := w.sites[asker].ledger.Size(); now != size {
			t.Errorf("%d entries came onto the ledger", now-size)
		}
		for n := range ledger.MaxNarrowings {
			w.narrow(id, exchange.Narrowing{NotAfter: w.now().Add(time.Duration(48-n) * time.Hour)})
		}
		heard := len(w.viewings(asker))
		if _, err := a.consents.Narrow(t.Context(), "counter", id, exchange.Heard{By: boss}, oneField()); !exchange.Is(err, exchange.Conflict) {
			t.Errorf("once too often: %v", err)
		}
		if len(w.viewings(asker)) != heard {
			t.Error("what was refused is on record as done")
		}
		w.settled(id, "k")
	})
}

// TestNarrowingRaces: what is under way when a consent is narrowed does not come out by what it
// covered before, wherever it stands.
func TestNarrowingRaces(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for point, first := range map[string]ledger.Result{"holder-after-outbox": ledger.Stale, "holder-before-outbox": ledger.Stale, "holder-after-append": ledger.Committed} {
		t.Run(point, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				id := w.consent(5)
				w.sites[holder].once(point, func() { w.narrow(id, oneField()) })
				got := must[exchange.Answer](t)(w.askWith("k", question(id)))
				if got.Outcome != exchange.Refused || len(got.Fields) > 0 || !slices.Equal(codesIn(got.Reasons), []exchange.Code{exchange.DenyNoAuthority}) ||
					got.Reasons[0].Detail != string(policy.StateSuperseded) {
					t.Errorf("%v because of %v", got.Outcome, got.Reasons)
				}
				if all := w.accesses(other); len(all) != 2 || all[0].result != first || all[1].Corrects != all[0].id {
					t.Errorf("the ledger holds %+v", all)
				}
				if got := must[exchange.Answer](t)(w.askWith("again", fewer(id))); got.Outcome != exchange.Allowed {
					t.Errorf("asked for what is covered: %v", got.Reasons)
				}
			})
		})
	}
}

// TestNarrowedAmongReaders: of many who read at once, nobody gets more than is covered once the
// narrowing is acknowledged, and all reads together are no more than there were.
func TestNarrowedAmongReaders(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		const reads = 6
		id := w.consent(reads)
		var all sync.WaitGroup
		for i := range 12 {
			all.Go(func() {
				if got, err := w.askWith(fmt.Sprint("k", i), question(id)); err != nil && !exchange.Is(err, exchange.Unavailable) && !exchange.Is(err, exchange.Denied) {
					t.Errorf("%v, %v", got.Outcome, err)
				}
			})
		}
		info := w.narrow(id, oneField())
		late := must[exchange.Answer](t)(w.askWith("late", question(id)))
		all.Wait()
		for i := range reads + 1 {
			must[exchange.Answer](t)(w.askWith(fmt.Sprint("rest", i), fewer(id)))
		}
		if late.Outcome != exchange.Refused || w.reads(id) != reads {
			t.Errorf("asked after it was narrowed: %v; %d reads of %d", late.Outcome, w.reads(id), reads)
		}
		for i, a := range w.accesses(holder) {
			if v := a.Basis.At(ledger.SlotAuthority).Version; a.result == ledger.Committed && a.Outcome == exchange.Allowed && v != info.Receipt.Index+1 {
				for _, later := range w.accesses(holder)[:i] {
					if later.result == ledger.Committed && later.Outcome == exchange.Allowed && later.Basis.At(ledger.SlotAuthority).Version == info.Receipt.Index+1 {
						t.Error("an access rests on the wider consent after one that rests on the narrower")
					}
				}
			}
		}
	})
}

// TestCalledNarrower: a department that puts a wider record in a consent's place, and says that
// it is narrower, has none: neither its own rights nor what the person has confirmed carry over.
func TestCalledNarrower(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	more := exchange.ItemView{Item: marriage, View: value("registered_on")}
	for name, lie := range map[string]func(w *world, q *decision.Request, was, now authority.Record){
		"and shows both":    func(*world, *decision.Request, authority.Record, authority.Record) {},
		"and shows nothing": func(_ *world, q *decision.Request, _, _ authority.Record) { q.Authority.Wider = nil },
		"and shows the new one": func(_ *world, q *decision.Request, _, _ authority.Record) {
			q.Authority.Wider[0].Record = q.Authority.Record
		},
		"and invents a wider one": func(w *world, q *decision.Request, was, now authority.Record) {
			was.Views = now.Views
			q.Authority.Wider[0].Record = must[[]byte](w.t)(was.Encode())
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.strict()
				id, b := w.consent(5), w.sites[asker].broker
				w.refused(id)
				must[exchange.AuthorityInfo](t)(w.sites[holder].broker.consents.Confirm(t.Context(), "counter", id, exchange.Reply{Given: true, Channel: "sms"}))
				was, _, err := b.consents.Record(t.Context(), id)
				w.ok(err)
				now := was
				now.Views = append([]exchange.ItemView{more}, was.Views...)
				w.sites[asker].forgeNarrowing(id, now)
				for _, views := range [][]exchange.View{{more.View}, {value("marital_status")}} {
					q := question(id)
					q.Views = views
					r := w.request(q)
					if len(r.Authority.Wider) != 1 {
						t.Fatalf("the request opens %d records from before", len(r.Authority.Wider))
					}
					lie(w, &r, was, now)
					resp := w.denial(must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, w.signed(w.members[asker], r))))
					w.wantCodes(codesIn(resp.Reasons), exchange.DenyNoAuthority)
				}
			})
		})
	}
}

// TestNarrowFaults: an entry that was given up and comes late leaves a consent that its
// department can use.
func TestNarrowFaults(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, f := range map[string]fate{"no quorum": refuse, "silence": drop} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				id := w.consent(5)
				w.setFate(func(exchange.Dept) fate { return f })
				if _, err := w.sites[asker].broker.consents.Narrow(t.Context(), "counter", id, atWindow, oneField()); err == nil {
					t.Error("acknowledged")
				}
				w.setFate(nil)
				w.sites[asker].restart()
				w.narrow(id, oneField())
				w.deliverLate()
				w.narrow(id, exchange.Narrowing{MaxReads: 2})
				if got := must[exchange.Answer](t)(w.askWith("k", fewer(id))); got.Outcome != exchange.Allowed {
					t.Errorf("%v", got.Reasons)
				}
				w.wantCodes(w.refused(id), exchange.DenyAuthScope)
			})
		})
	}
}
