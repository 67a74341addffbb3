package broker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/correction"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy/authority"
)

// asks has a department ask about the wife in a case of its own.
func (w *world) asks(dept exchange.Dept, number exchange.Case) exchange.Answer {
	w.t.Helper()
	f := w.form(5)
	f.Case = number
	b := w.sites[dept].broker
	q := question(must[exchange.AuthorityInfo](w.t)(b.consents.Register(w.t.Context(), "counter", string(number),
		f)).ID)
	q.Case = number
	a := must[exchange.Answer](w.t)(b.Ask(w.t.Context(), "counter", string(number), q))
	if a.Outcome != exchange.Allowed {
		w.t.Fatalf("%s is refused: %+v", dept, a.Reasons)
	}
	return a
}

// spoken lets every node say what it has to say, more often than anything takes.
func (w *world) spoken() {
	w.t.Helper()
	for range 3 {
		w.delivered()
		for _, dept := range w.order {
			w.ok(w.sites[dept].broker.corrections.DeliverPending(w.t.Context()))
		}
	}
}

// corrections lists what a department's systems see.
func (w *world) corrections(dept exchange.Dept) []exchange.Correction {
	w.t.Helper()
	w.delivered()
	list, next, err := w.sites[dept].broker.corrections.List(w.t.Context(), exchange.Page{})
	if err != nil || next != "" {
		w.t.Fatalf("corrections: %v, and more behind %q", err, next)
	}
	return list
}

func wrong(a exchange.Answer) exchange.CorrectionForm {
	return exchange.CorrectionForm{Exchange: a.ID, Field: "marital_status", Value: "divorced", Evidence: []string{strings.Repeat("a5", 32)}, Wish: "put it right"}
}

// file has the asker file a correction about an answer.
func (w *world) file(a exchange.Answer) exchange.Correction {
	w.t.Helper()
	return must[exchange.Correction](w.t)(w.sites[asker].broker.FileCorrection(w.t.Context(), "counter", wrong(a)))
}

// TestCorrection: a value that one department finds wrong is corrected, and everybody whose
// cases rest on it hears so: of its own answers alone, and without the value.
func TestCorrection(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		first, second, third := w.asks(asker, "ZJ-1"), w.asks(asker, "ZJ-2"), w.asks(other, "GA-1")
		filed := w.now()
		c := w.file(first)
		want := exchange.Correction{ID: c.ID, State: exchange.CorrectionAsked, Holder: holder, Requester: asker, Filed: filed, Due: c.Due, Access: first.Receipt.Index,
			Exchange: first.ID, Item: marriage, Field: "marital_status", Case: "ZJ-1", Subject: &exchange.Subject{Kind: exchange.Person, ID: wife().ID},
			Value: "divorced", Evidence: []string{strings.Repeat("a5", 32)}, Wish: "put it right"}
		if d := cmp.Diff(want, c); d != "" {
			t.Errorf("as it was filed (-want +got):\n%s", d)
		}
		w.spoken()
		if d := cmp.Diff([]exchange.Correction{want}, w.corrections(holder)); d != "" {
			t.Errorf("as the holder reads it (-want +got):\n%s", d)
		}
		w.advance(time.Minute)
		b := w.sites[holder].broker
		for range 2 { // a system that got no answer says it again
			c = must[exchange.Correction](t)(b.corrections.Rule(t.Context(), "register", c.ID, exchange.CorrectionRuling{State: exchange.CorrectionDone}))
		}
		w.ok(w.disputed().Confirm(t.Context(), c.ID))
		later := w.asks(asker, "ZJ-3") // has the right value
		w.spoken()
		if got := w.corrections(holder); len(got) != 1 || got[0].State != exchange.CorrectionDone || got[0].Others != 2 || got[0].Untold != 0 {
			t.Errorf("the holder: %+v", got)
		}
		for dept, answers := range map[exchange.Dept][]exchange.Answer{asker: {first, second}, other: {third}} {
			list := w.corrections(dept)
			if len(list) != len(answers) {
				t.Fatalf("%s hears of %d answers, not of %d", dept, len(list), len(answers))
			}
			for _, a := range answers {
				found := false
				for _, c := range list {
					found = found || c.Exchange == a.ID && c.State == exchange.CorrectionDone && c.Field == "marital_status" && c.Holder == holder && c.Requester == dept
				}
				if !found {
					t.Errorf("%s does not hear that its exchange %s rests on a wrong value", dept, a.ID)
				}
			}
		}
		if told := w.corrections(other)[0]; told.Value != "" || told.Wish != "" || told.Evidence != nil || !told.Filed.IsZero() || told.ID == c.ID {
			t.Errorf("a third department learns who asked, or the value: %+v", told)
		}
		w.advance(15 * time.Minute) // until no earlier response can be in flight
		w.spoken()
		for _, dept := range w.order {
			w.ok(w.sites[dept].store.Each(store.KindUnsaid, func([]byte, []byte) error { return errors.New("something is left to be said") }))
		}
		if got := w.corrections(asker); len(got) != 2 {
			t.Errorf("the answer %s came after the correction and is called wrong", later.ID)
		}
	})
}

// TestCorrectionPastTheDeaf: whatever one department answers, and whatever its certificate, the
// others hear of a wrong value; and it does itself once it listens.
func TestCorrectionPastTheDeaf(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for _, deaf := range []exchange.Dept{asker, other} {
		for _, kind := range []exchange.Kind{exchange.Forged, exchange.Internal, exchange.Unavailable, exchange.Expired} {
			t.Run(fmt.Sprint(deaf, " is ", kind), func(t *testing.T) {
				t.Parallel()
				c.play(t, func(t *testing.T, w *world) {
					wrong, theirs := w.asks(asker, "ZJ-1"), w.asks(other, "GA-1")
					filed := w.file(wrong)
					w.spoken()
					w.advance(time.Minute)
					must[exchange.Correction](t)(w.sites[holder].broker.corrections.Rule(t.Context(), "register", filed.ID, exchange.CorrectionRuling{State: exchange.CorrectionDone}))
					carry, identify, cfg := w.tell, w.identify(cert.Encryption), w.sites[holder].broker.member
					w.tell = func(ctx context.Context, from, to exchange.Dept, word []byte) error {
						if to == deaf {
							return &exchange.Error{Kind: kind}
						}
						return carry(ctx, from, to, word)
					}
					if kind == exchange.Expired { // its certificate
						w.tell = carry
						cfg.SealingCert = func(der []byte, at time.Time) (string, gm.PublicKey, error) {
							if bytes.Equal(der, w.members[deaf].enc) {
								return "", gm.PublicKey{}, &exchange.Error{Kind: kind}
							}
							return identify(der, at)
						}
					}
					w.spoken()
					heard := func(dept exchange.Dept) bool {
						if dept == asker {
							id := must[ledger.ID](t)(ledger.ParseID(filed.ID))
							const ruling = 4
							return w.sites[asker].storedField(store.KindCorrection, id[:], ruling) != nil
						}
						list := w.corrections(dept)
						return len(list) == 1 && list[0].Exchange == theirs.ID && list[0].State == exchange.CorrectionDone
					}
					for _, dept := range []exchange.Dept{asker, other} {
						if heard(dept) != (dept != deaf) {
							t.Errorf("%s has heard: %t", dept, dept == deaf)
						}
					}
					w.tell, cfg.SealingCert = carry, identify
					w.spoken()
					if !heard(deaf) {
						t.Error("it is not told again")
					}
				})
			})
		}
	}
}

// TestCorrectionLeavesNothingOnTheLedger: the ledger and what lies in the open on disk tell
// neither value, field nor person, nor which access it was.
func TestCorrectionLeavesNothingOnTheLedger(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a := w.asks(asker, "ZJ-1")
		size := w.sites[asker].ledger.Size()
		c := w.file(a)
		w.spoken()
		if _, err := w.sites[holder].broker.corrections.Rule(t.Context(), "register", c.ID, exchange.CorrectionRuling{State: exchange.CorrectionKept, Reason: "seen the register"}); err != nil {
			t.Fatal(err)
		}
		w.spoken()
		if got := w.corrections(asker); len(got) != 1 || got[0].State != exchange.CorrectionKept || got[0].Reason != "seen the register" {
			t.Errorf("the asker: %+v", got)
		}
		var open [][]byte
		l := w.sites[other].ledger
		if l.Size() != size+2 {
			t.Fatalf("%d entries for a question and its answer", l.Size()-size)
		}
		for i := size; i < l.Size(); i++ {
			open = append(open, must[[]byte](t)(l.Leaf(i)))
		}
		for _, dept := range w.order {
			w.ok(w.sites[dept].store.Each(store.KindCorrection, func(key, value []byte) error { open = append(open, key, value); return nil }))
		}
		entry := must[ledger.ID](t)(ledger.ParseID(a.Receipt.Entry))
		for _, b := range open {
			for _, secret := range []string{wife().ID, "divorced", "marital_status", "put it right", "seen the register", a.ID, a.Receipt.Entry, string(entry[:])} {
				if bytes.Contains(b, []byte(secret)) {
					t.Errorf("%q lies in the open", secret)
				}
			}
		}
	})
}

// TestCorrectionByStrangers: only who got the value asks, only who holds it answers, and
// neither gets in a word that the ledger does not hold.
func TestCorrectionByStrangers(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a := w.asks(asker, "ZJ-1")
		denied := must[exchange.Answer](t)(w.askWith("denied", question("")))
		mine := w.sites[asker].broker
		bad := func(name string, kind exchange.Kind, b *Broker, change func(*exchange.CorrectionForm)) {
			t.Helper()
			f := wrong(a)
			change(&f)
			if _, err := b.FileCorrection(t.Context(), "counter", f); !exchange.Is(err, kind) {
				t.Errorf("%s: %v", name, err)
			}
		}
		bad("an exchange of another department", exchange.NotFound, w.sites[other].broker, func(*exchange.CorrectionForm) {})
		bad("a field that was not answered", exchange.Invalid, mine, func(f *exchange.CorrectionForm) { f.Field = "photo" })
		bad("a field of a denial", exchange.Invalid, mine, func(f *exchange.CorrectionForm) { f.Exchange = denied.ID })
		bad("no evidence", exchange.Invalid, mine, func(f *exchange.CorrectionForm) { f.Evidence = nil })
		c := w.file(a)
		bad("the same field once more, otherwise", exchange.Conflict, mine, func(f *exchange.CorrectionForm) { f.Value = "widowed" })
		w.spoken()
		for _, dept := range []exchange.Dept{asker, other} {
			if _, err := w.sites[dept].broker.corrections.Rule(t.Context(), "x", c.ID, exchange.CorrectionRuling{State: exchange.CorrectionDone}); !exchange.Is(err, exchange.NotFound) {
				t.Errorf("%s answers in the holder's place: %v", dept, err)
			}
		}
		id, entry := must[ledger.ID](t)(ledger.ParseID(c.ID)), must[ledger.ID](t)(ledger.ParseID(a.Receipt.Entry))
		good := correction.Message{Suite: gm.Suite, Salt: local.Nonce(), ID: id, Entry: entry, Field: "marital_status", State: exchange.CorrectionAsked, Value: "widowed"}
		arrived := false
		carry := w.tell
		w.tell = func(ctx context.Context, from, to exchange.Dept, word []byte) error {
			arrived = true
			return carry(ctx, from, to, word)
		}
		for name, say := range map[string]struct {
			from, to exchange.Dept
			w        func(*correction.Message)
		}{
			"another value than the ledger commits to":  {asker, holder, func(*correction.Message) {}},
			"a third department's, about the exchange":  {other, holder, func(*correction.Message) {}},
			"a correction that the holder did not make": {other, asker, func(w *correction.Message) { w.ID, w.State = ledger.ID{}, exchange.CorrectionDone }},
			"unasked, and not corrected":                {holder, asker, func(w *correction.Message) { w.ID, w.State = ledger.ID{}, exchange.CorrectionKept }},
			"a field that was not answered":             {holder, asker, func(w *correction.Message) { w.ID, w.State, w.Field = ledger.ID{}, exchange.CorrectionDone, "photo" }},
			"an answer that is not on the ledger":       {holder, asker, func(w *correction.Message) { w.State = exchange.CorrectionDone }},
		} {
			said := good
			say.w(&said)
			arrived = false
			if _ = w.sendCorrection(say.from, say.to, said); !arrived {
				t.Errorf("%s: not even said", name)
			}
		}
		if got := w.corrections(holder); len(got) != 1 || got[0].Value != "divorced" {
			t.Errorf("the holder reads %+v", got)
		}
		if got := w.corrections(asker); len(got) != 1 || got[0].State != exchange.CorrectionAsked {
			t.Errorf("the asker reads %+v", got)
		}
	})
}

// TestCorrectionAfterAWord: a holder that calls all that it gives corrected, unasked, does not
// escape the question, nor the day by which everybody sees that it has not answered.
func TestCorrectionAfterAWord(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a := w.asks(asker, "ZJ-1")
		unasked := func() {
			t.Helper()
			told := correction.Message{Suite: gm.Suite, Salt: local.Nonce(), Entry: entryOf(t, a), Field: "marital_status", State: exchange.CorrectionDone, At: w.now().UnixMilli()}
			w.ok(w.sendCorrection(holder, asker, told))
		}
		unasked()
		if got := w.corrections(asker); len(got) != 1 || got[0].State != exchange.CorrectionDone {
			t.Fatalf("the asker reads %+v", got)
		}
		c := w.file(a)
		unasked()
		w.spoken()
		for _, dept := range []exchange.Dept{asker, holder} {
			if got := w.corrections(dept); len(got) != 1 || got[0].ID != c.ID || got[0].State != exchange.CorrectionAsked || got[0].Value != "divorced" || got[0].Due.IsZero() || !got[0].Answered.IsZero() {
				t.Errorf("%s reads %+v", dept, got)
			}
		}
		w.pass(15 * 24 * time.Hour)
		if late := w.seen(other); late.Late != 1 || late.State != exchange.CorrectionAsked {
			t.Errorf("a third department sees %+v", late)
		}
	})
}

// TestCorrectionUnderATakenKey: a leader sees a key before it is on the ledger and can have a
// fact of its own there first. Then nothing counts as said, and it can be said again.
func TestCorrectionUnderATakenKey(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		take := func(s *site, point string) {
			s.once(point, func() {
				w.ok(s.store.Each(store.KindCorrection, func(id, _ []byte) error {
					const entry = 6
					fact := s.storedField(store.KindCorrection, id, entry).([]byte)
					key := must[ledger.Entry](t)(ledger.DecodeEntry(fact)).Fact.Key
					b := w.sites[other].broker
					return b.member.Append(t.Context(), "test", b.member.FactEntry(ledger.FactChange{Type: ledger.FactCorrection, Key: key, Action: ledger.Set,
						Provider: holder, Grantee: other, Commitment: local.Nonce()}))
				}))
			})
		}
		a := w.asks(asker, "ZJ-1")
		take(w.sites[asker], "correction-before-append")
		if _, err := w.sites[asker].broker.FileCorrection(t.Context(), "counter", wrong(a)); !exchange.Is(err, exchange.Conflict) {
			t.Errorf("filed under another's fact: %v", err)
		}
		c := w.file(a)
		w.spoken()
		h, done := w.sites[holder], exchange.CorrectionRuling{State: exchange.CorrectionDone}
		take(h, "ruling-before-append")
		if _, err := h.broker.corrections.Rule(t.Context(), "register", c.ID, done); !exchange.Is(err, exchange.Conflict) {
			t.Errorf("answered under another's fact: %v", err)
		}
		w.spoken()
		if got := must[exchange.Correction](t)(w.sites[asker].broker.corrections.Get(t.Context(), c.ID)); got.State != exchange.CorrectionAsked || got.Value != "divorced" {
			t.Errorf("the asker reads %+v", got)
		}
		must[exchange.Correction](t)(h.broker.corrections.Rule(t.Context(), "register", c.ID, done))
		w.spoken()
		if got := must[exchange.Correction](t)(w.sites[asker].broker.corrections.Get(t.Context(), c.ID)); got.State != exchange.CorrectionDone {
			t.Errorf("answered again, the asker reads %+v", got)
		}
	})
}

// TestCorrectionWithoutDetail: a department that asks on the ledger and says nothing to the
// holder cannot make it late: the holder says that it has heard nothing.
func TestCorrectionWithoutDetail(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.tell = func(context.Context, exchange.Dept, exchange.Dept, []byte) error {
			return &exchange.Error{Kind: exchange.Unavailable}
		}
		c := w.file(w.asks(asker, "ZJ-1"))
		w.spoken()
		b := w.sites[holder].broker
		if got := w.corrections(holder); len(got) != 1 || got[0].Subject != nil || got[0].State != exchange.CorrectionAsked {
			t.Fatalf("the holder reads %+v", got)
		}
		w.pass(15 * 24 * time.Hour) // from Tuesday 3 November, ten working days end on the 17th
		if late := w.seen(other); late.Late != 1 || late.State != exchange.CorrectionAsked {
			t.Errorf("a third department sees %+v", late)
		}
		if _, err := b.corrections.Rule(t.Context(), "register", c.ID, exchange.CorrectionRuling{State: exchange.CorrectionDone}); !exchange.Is(err, exchange.Invalid) {
			t.Errorf("corrected, and nobody knows what: %v", err)
		}
		if _, err := b.corrections.Rule(t.Context(), "register", c.ID, exchange.CorrectionRuling{State: exchange.CorrectionVoid}); err != nil {
			t.Fatal(err)
		}
		if got := w.corrections(asker); len(got) != 1 || got[0].State != exchange.CorrectionVoid {
			t.Errorf("the asker reads %+v", got)
		}
		w.pass(30 * 24 * time.Hour)
		if late := w.seen(other); late.Late != 1 || late.State != exchange.CorrectionVoid {
			t.Errorf("a month later %+v", late)
		}
	})
}

// TestCorrectionVoidedInTime: the holder's node says by itself that no detail has come, before
// its department is late, and not of a correction that somebody can look into.
func TestCorrectionVoidedInTime(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		heard := w.file(w.asks(asker, "ZJ-1"))
		w.spoken()
		w.tell = func(context.Context, exchange.Dept, exchange.Dept, []byte) error {
			return &exchange.Error{Kind: exchange.Unavailable}
		}
		unheard := w.file(w.asks(asker, "ZJ-2"))
		states := func(of, without exchange.CorrectionState) {
			t.Helper()
			w.ok(w.sites[holder].broker.corrections.VoidIncomplete(t.Context()))
			w.ok(w.sites[asker].broker.corrections.VoidIncomplete(t.Context())) // it is not for who has asked
			for _, c := range w.corrections(asker) {
				if want := map[string]exchange.CorrectionState{heard.ID: of, unheard.ID: without}[c.ID]; c.State != want || c.Late > 0 {
					t.Errorf("%s late by %d, want %s", c.State, c.Late, want)
				}
			}
		}
		w.pass(13 * 24 * time.Hour) // from Tuesday 3 November, ten working days end with the 17th
		states(exchange.CorrectionAsked, exchange.CorrectionAsked)
		w.pass(24 * time.Hour)
		states(exchange.CorrectionAsked, exchange.CorrectionVoid)
		states(exchange.CorrectionAsked, exchange.CorrectionVoid)
	})
}

// seen returns the only correction as a department without a part in it sees it.
func (w *world) seen(dept exchange.Dept) exchange.Correction {
	w.t.Helper()
	w.delivered()
	list := must[[]authority.Correction](w.t)(w.sites[dept].broker.corrections.OnLedger(w.t.Context()))
	if len(list) != 1 {
		w.t.Fatalf("%d corrections", len(list))
	}
	return list[0].Correction
}

// TestCorrectionOutlivesAStop: what was said is kept before it is on the ledger, and goes out
// once, whenever the node comes back.
func TestCorrectionOutlivesAStop(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a := w.asks(asker, "ZJ-1")
		w.setFate(func(exchange.Dept) fate { return refuse })
		if _, err := w.sites[asker].broker.FileCorrection(t.Context(), "counter", wrong(a)); !exchange.Is(err, exchange.Unavailable) {
			t.Fatalf("filed without a ledger: %v", err)
		}
		w.setFate(nil)
		w.sites[asker].restart()
		w.spoken()
		c := w.file(a)
		if got := w.corrections(holder); len(got) != 1 || got[0].ID != c.ID || got[0].Value != "divorced" {
			t.Errorf("the holder reads %+v", got)
		}
	})
}

// TestErasedCorrection: with the detail of an access goes what was said about its values.
func TestErasedCorrection(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a := w.asks(asker, "ZJ-1")
		w.file(a)
		w.spoken()
		entry := must[ledger.ID](t)(ledger.ParseID(a.Receipt.Entry))
		b := w.sites[asker].broker
		w.ok(b.member.Append(t.Context(), "test", ledger.Entry{Suite: gm.Suite, Kind: ledger.KindErase, ID: ledger.NewID(), Author: asker, Origin: w.now().UnixMilli(),
			Erase: &ledger.Erase{Holder: holder, Entry: entry, Reason: ledger.EraseRequest}}))
		w.delivered()
		check := func(when string) {
			t.Helper()
			for _, dept := range []exchange.Dept{asker, holder} {
				if got := w.corrections(dept); len(got) != 1 || got[0].Subject != nil || got[0].Value != "" || got[0].Wish != "" || got[0].Evidence != nil {
					t.Errorf("%s, %s reads %+v", when, dept, got)
				}
			}
		}
		check("from the moment it is erased")
		for _, dept := range []exchange.Dept{asker, holder} {
			w.ok(w.sites[dept].broker.Forget(holder, entry))
			w.ok(w.sites[dept].store.Each(store.KindCorrection, func([]byte, []byte) error { return errors.New("a correction is left") }))
		}
		check("afterwards")
		if _, err := b.FileCorrection(t.Context(), "counter", wrong(a)); !exchange.Is(err, exchange.NotFound) {
			t.Errorf("filed about what was erased: %v", err)
		}
	})
}

// sendCorrection delivers an arbitrary message and returns the receiver's verdict.
func (w *world) sendCorrection(from, to exchange.Dept, m correction.Message) error {
	w.t.Helper()
	sealed := must[[]byte](w.t)(w.sites[from].broker.corrections.Seal(w.t.Context(), to, m))
	return w.tell(w.t.Context(), from, to, sealed)
}
