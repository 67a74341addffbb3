package broker

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// erase puts the erasure of a holder's access on the ledger, by a department.
func (w *world) erase(by exchange.Dept, id ledger.ID) {
	w.t.Helper()
	w.ok(w.sites[by].broker.member.Append(w.t.Context(), "test", w.erasure(by, id)))
	w.delivered()
}

func (w *world) erasure(by exchange.Dept, id ledger.ID) ledger.Entry {
	return ledger.Entry{Suite: gm.Suite, Kind: ledger.KindErase, ID: ledger.NewID(), Author: by, Origin: w.now().UnixMilli(),
		Erase: &ledger.Erase{Holder: holder, Entry: id, Reason: ledger.EraseRequest}}
}

// detailed lists the kinds of record by which a node can still tell what accesses were
// about: it opens whatever it has a key for. Consents and cases are records of their own.
func (s *site) detailed() []string {
	s.w.t.Helper()
	found := map[string]bool{}
	tells := func(b []byte) bool {
		for _, what := range []string{wife().ID, spouseName, string(marriage), string(testCase), string(handler)} {
			if bytes.Contains(b, []byte(what)) {
				return true
			}
		}
		return false
	}
	for _, kind := range slices.Collect(maps.Keys(s.store.rows)) {
		if kind == store.KindAuthority {
			continue
		}
		s.w.ok(s.store.Each(kind, func(key, raw []byte) error {
			plain, err := s.keys.OpenLocal(kind, key, raw)
			found[kind] = found[kind] || tells(raw) || err == nil && tells(plain)
			if kind == store.KindBody && len(raw) > 0 {
				_, body, _, err := s.broker.member.UnsealBody(ledger.ID(key[:16]), raw)
				found[kind] = found[kind] || err == nil && tells(body)
			}
			var p prepared
			if kind == store.KindOutbox && canon.Unmarshal(raw, &p) == nil {
				found[kind] = found[kind] || len(p.Sealed)+len(p.Denial) > 0
			}
			return nil
		}))
	}
	maps.DeleteFunc(found, func(_ string, tells bool) bool { return !tells })
	return slices.Sorted(maps.Keys(found))
}

func (w *world) wantDetail(at exchange.Dept, want ...string) {
	w.t.Helper()
	if d := cmp.Diff(want, w.sites[at].detailed()); d != "" {
		w.t.Errorf("%s tells what an access was about by (-want +got):\n%s", at, d)
	}
}

// entryOf is the entry of an answer.
func entryOf(t testing.TB, a exchange.Answer) ledger.ID {
	return must[ledger.ID](t)(ledger.ParseID(a.Receipt.Entry))
}

// TestErasedEverywhere: neither party can tell any more what an erased access was
// about, answered or denied; the entry stays, and nothing brings the answer back.
func TestErasedEverywhere(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, consented := range map[string]bool{"allowed": true, "denied": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				var request []byte
				honest := w.ask
				w.ask = func(ctx context.Context, from, to exchange.Dept, msg []byte) ([]byte, error) {
					request = msg
					return honest(ctx, from, to, msg)
				}
				id := ""
				if consented {
					id = w.consent(5)
				}
				answer := must[exchange.Answer](t)(w.askWith("k", question(id)))
				w.wantDetail(holder, store.KindBody, store.KindOutbox)
				kept := []string{store.KindAnswer, store.KindBody, store.KindIdempotency}
				if consented {
					kept = append(kept, store.KindNotice, store.KindSigned)
					w.deliver(answer.ID)
				}
				w.wantDetail(asker, kept...)

				entry := entryOf(t, answer)
				w.erase(asker, entry)
				// From the entry on nobody is told, be the detail deleted already or not.
				for _, dept := range []exchange.Dept{holder, asker} {
					if _, ok, err := w.sites[dept].broker.member.Body(holder, entry); ok || err != nil {
						t.Errorf("%s discloses an erased detail: %v", dept, err)
					}
				}
				if _, err := w.sites[asker].broker.Answered(t.Context(), "counter", answer.ID); !exchange.Is(err, exchange.NotFound) {
					t.Errorf("the answer comes again: %v", err)
				}
				for _, dept := range w.order {
					w.ok(w.sites[dept].broker.Forget(holder, entry))
					w.ok(w.sites[dept].broker.Forget(holder, entry))
					w.wantDetail(dept)
				}
				before := len(w.accesses(holder))
				if _, err := w.askWith("k", question(id)); exchange.AsError(err).Code != exchange.CodeErased {
					t.Errorf("the key of an erased exchange: %v", err)
				}
				if _, err := honest(t.Context(), asker, holder, request); exchange.AsError(err).Code != exchange.CodeErased {
					t.Errorf("the request of an erased exchange, sent again: %v", err)
				}
				if after := len(w.accesses(holder)); after != before {
					t.Errorf("%d accesses, and %d before the exchange was tried again", after, before)
				}
				if again := must[exchange.Answer](t)(w.askWith("k2", question(id))); again.Outcome != answer.Outcome {
					t.Errorf("a new key: %v", again.Outcome)
				}
			})
		})
	}
}

// TestHoldsUntilErased: a party needs the leaf of an access until that is erased, also when the
// answer never came: the request says whom it was about.
func TestHoldsUntilErased(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		consent, honest := w.consent(1), w.ask
		w.ask = func(ctx context.Context, from, to exchange.Dept, msg []byte) ([]byte, error) {
			_, err := honest(ctx, from, to, msg)
			return nil, errors.Join(err, errDisk)
		}
		if _, err := w.askWith("k", question(consent)); err == nil {
			t.Fatal("there is an answer")
		}
		w.delivered()
		id := w.accesses(holder)[0].id
		_, access, err := w.sites[asker].broker.member.Access(holder, id)
		w.ok(err)
		w.wantDetail(asker, store.KindIdempotency)
		want := map[exchange.Dept]bool{asker: true, holder: true, other: false}
		for dept, holds := range want {
			if got := must[bool](t)(w.sites[dept].broker.Holds(access)); got != holds {
				t.Errorf("%s holds something: %v", dept, got)
			}
		}
		w.erase(holder, id)
		for dept := range want {
			w.ok(w.sites[dept].broker.Forget(holder, id))
			w.wantDetail(dept)
			if must[bool](t)(w.sites[dept].broker.Holds(access)) {
				t.Errorf("%s still needs the leaf", dept)
			}
		}
	})
}

// TestErasedWhileAnswering: an answer whose entry is erased before it leaves does not
// leave, and one that is on its way is not opened.
func TestErasedWhileAnswering(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for point, dept := range map[string]exchange.Dept{"holder-after-append": holder, "requester-after-reply": asker} {
		t.Run(point, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				id := w.consent(5)
				var entry ledger.ID
				w.sites[dept].once(point, func() {
					list := w.accesses(holder)
					entry = list[len(list)-1].id
					w.erase(holder, entry)
				})
				if a, err := w.askWith("k", question(id)); exchange.AsError(err).Code != exchange.CodeErased || len(a.Fields) > 0 {
					t.Errorf("%d fields, %v", len(a.Fields), err)
				}
				// The requester never had the detail, so its request is searched for.
				for _, dept := range w.order {
					w.ok(w.sites[dept].broker.Forget(holder, entry))
					w.wantDetail(dept)
				}
			})
		})
	}
}

// TestErasureSurvives: a stop at any step, a failed write and an older copy of the
// store leave nothing behind once the node was told of the erasure again.
func TestErasureSurvives(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, interrupt := range map[string]func(w *world, s *site, entry ledger.ID){
		"stop before the answer": func(_ *world, s *site, _ ledger.ID) { s.once("erase-before-answer", func() { panic("stop") }) },
		"stop before the body":   func(_ *world, s *site, _ ledger.ID) { s.once("erase-before-body", func() { panic("stop") }) },
		"failed write": func(_ *world, s *site, _ ledger.ID) {
			first := true
			s.store.setFault(func(string) (bool, bool) { defer func() { first = false }(); return first, false })
		},
		"keys away": func(_ *world, s *site, _ ledger.ID) {
			s.reconfigure(func(c *siteConfig) {
				c.Keys, c.Openers = keysAway{c.Keys},
					func() []local.Opener { return nil }
			})
		},
		"older copy": func(w *world, s *site, entry ledger.ID) {
			old := map[string]map[string][]byte{}
			for kind, rows := range s.store.rows {
				old[kind] = maps.Clone(rows)
			}
			w.ok(s.broker.Forget(holder, entry))
			w.wantDetail(s.dept)
			s.store.rows = old
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				answer := must[exchange.Answer](t)(w.askWith("k", question(w.consent(5))))
				w.deliver(answer.ID)
				entry := entryOf(t, answer)
				w.erase(holder, entry)
				for _, dept := range []exchange.Dept{holder, asker} {
					s := w.sites[dept]
					interrupt(w, s, entry)
					func() {
						defer func() { _ = recover() }() // the stop
						_ = s.broker.Forget(holder, entry)
					}()
					s.store.setFault(nil)
					s.restart()
					s.broker.Erase(holder, entry)
					w.ok(s.broker.erasePending(t.Context()))
					w.wantDetail(dept)
					if s.broker.Erase(holder, entry); len(s.broker.erasures) > 0 {
						t.Errorf("%s: what was carried out is done again", dept)
					}
				}
			})
		})
	}
}

// keysAway is a keyring whose agent does not answer.
type keysAway struct{ local.Keys }

func (keysAway) OpenLocal(string, []byte, []byte) ([]byte, error) {
	return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeKeys}
}

func (keysAway) SealLocal(string, []byte, []byte) ([]byte, error) {
	return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeKeys}
}

// TestErasedWithoutItsKey: a body whose encryption key was retired tells nothing; what
// belongs to it is found all the same.
func TestErasedWithoutItsKey(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		answer := must[exchange.Answer](t)(w.askWith("k", question(w.consent(5))))
		w.deliver(answer.ID)
		entry := entryOf(t, answer)
		w.erase(asker, entry)
		for _, dept := range []exchange.Dept{holder, asker} {
			s := w.sites[dept]
			s.broker.member.Openers = func() []local.Opener { return nil }
			w.ok(s.broker.Forget(holder, entry))
			s.restart()
			w.wantDetail(dept)
		}
	})
}

// TestOthersStay: an erasure takes nothing of another exchange, be it about the same
// person and case.
func TestOthersStay(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(5)
		first := must[exchange.Answer](t)(w.askWith("one", question(id)))
		second := must[exchange.Answer](t)(w.askWith("two", question(id)))
		w.erase(holder, entryOf(t, first))
		for _, dept := range w.order {
			w.ok(w.sites[dept].broker.Forget(holder, entryOf(t, first)))
		}
		w.wantDetail(holder, store.KindBody, store.KindOutbox)
		again := must[exchange.Answer](t)(w.askWith("two", question(id)))
		if d := cmp.Diff(second, again); d != "" {
			t.Errorf("the other answer (-before +after):\n%s", d)
		}
		if _, ok, err := w.sites[holder].broker.member.Body(holder, entryOf(t, second)); !ok || err != nil {
			t.Errorf("the other detail: %v, %v", ok, err)
		}
	})
}

// TestErasedByACopyist: a department that is no party copies another exchange's request
// into an entry of its own, which it may erase. That takes nothing from the parties.
func TestErasedByACopyist(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		consent := w.consent(5)
		answer := must[exchange.Answer](t)(w.askWith("k", question(consent)))
		access := w.accesses(holder)[0].Access
		access.Holder, access.Outcome, access.Response, access.Size = other, exchange.Refused, gm.Digest{}, 0
		id := ledger.NewID()
		b := w.sites[other].broker
		w.ok(b.member.Append(t.Context(), "copy", ledger.Entry{Suite: gm.Suite, Kind: ledger.KindAccess, ID: id, Author: other, Origin: w.now().UnixMilli(), Access: &access}))
		w.ok(b.member.Append(t.Context(), "erase", ledger.Entry{Suite: gm.Suite, Kind: ledger.KindErase, ID: ledger.NewID(), Author: other,
			Origin: w.now().UnixMilli(), Erase: &ledger.Erase{Holder: other, Entry: id, Reason: ledger.EraseRequest}}))
		w.delivered()
		w.ok(w.sites[asker].broker.Forget(other, id))
		if again := must[exchange.Answer](t)(w.askWith("k", question(consent))); !cmp.Equal(answer, again) {
			t.Errorf("after a stranger's erasure (-before +after):\n%s", cmp.Diff(answer, again))
		}
	})
}
