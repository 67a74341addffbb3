package broker

import (
	"slices"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// detail returns an access of the holder's and what a party has of it.
func (w *world) detail(at exchange.Dept, id ledger.ID) (*ledger.Access, ledger.Body) {
	w.t.Helper()
	_, e, err := w.sites[at].broker.member.Access(holder, id)
	w.ok(err)
	raw, ok, err := w.sites[at].broker.member.Body(holder, id)
	if err != nil || !ok {
		w.t.Fatalf("%s has the detail: %v, %v", at, ok, err)
	}
	d, _, err := ledger.DecodeBody(w.engine, raw)
	w.ok(err)
	return e.Access, d
}

// signedBy checks signatures as an auditor does who has the department's certificate.
func (w *world) signedBy(dept exchange.Dept) func(gm.Digest, string, []byte, gm.Signature) error {
	return func(cert gm.Digest, domain string, body []byte, sig gm.Signature) error {
		if m := w.members[dept]; cert != w.engine.Sum(m.sign) || !w.engine.Verify(m.keys.SignPublic(), gm.Preimage(domain, body), sig) {
			return local.ErrSignature
		}
		return nil
	}
}

// TestAsked: what a requester has signed is its own, and nothing that a holder makes of it is.
func TestAsked(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(5)
		for _, q := range []exchange.Question{question(id), question("")} {
			must[exchange.Answer](t)(w.askWith("k"+q.Authority, q))
			all := w.accesses(holder)
			a, d := w.detail(holder, all[len(all)-1].id)
			if err := decision.Asked(w.engine, origin, a, d, w.signedBy(asker)); err != nil {
				t.Errorf("%v: %v", a.Outcome, err)
			}
			sent := must[decision.Request](t)(local.ReadUnverified(d.Request))
			resent := func(by exchange.Dept, change func(*decision.Request)) func(*ledger.Access, *ledger.Body) {
				return func(a *ledger.Access, d *ledger.Body) {
					r := sent
					change(&r)
					d.Request = w.signed(w.members[by], r)
					a.Request = decision.Digest(w.engine, d.Request)
				}
			}
			for name, lie := range map[string]func(*ledger.Access, *ledger.Body){
				"about another person": func(_ *ledger.Access, d *ledger.Body) { d.Subject = stranger() },
				"by another officer":   func(_ *ledger.Access, d *ledger.Body) { d.Operator = reviewer },
				"with another tag":     func(a *ledger.Access, _ *ledger.Body) { a.RequesterTag[0] ^= 1 },
				"of another class":     func(a *ledger.Access, _ *ledger.Body) { a.Class = "tax" },
				"of another request":   func(a *ledger.Access, _ *ledger.Body) { a.Request[0] ^= 1 },
				"without any":          func(_ *ledger.Access, d *ledger.Body) { d.Request = nil },
				"signed by the holder": resent(holder, func(*decision.Request) {}),
				"sent to another":      resent(asker, func(r *decision.Request) { r.Holder = other }),
				"of another ledger": resent(asker,
					func(r *decision.Request) { r.Origin = "another.example/ledger" }),
				"by another": resent(asker, func(r *decision.Request) { r.Requester = other }),
				"as one that nobody could read": func(a *ledger.Access, _ *ledger.Body) {
					a.Outcome, a.Class, a.RequesterTag = exchange.Refused, decision.Unread, ledger.Tag{}
				},
			} {
				a, d := *a, d
				d.Views = slices.Clone(d.Views)
				if lie(&a, &d); decision.Asked(w.engine, origin, &a, d, w.signedBy(asker)) == nil {
					t.Errorf("%v, %s: believed", a.Outcome, name)
				}
			}
		}
	})
}

// TestLateCommitHasItsDetail: an entry of which the holder did not hear any more, and that was
// committed all the same, has its detail there, at once and after a restart.
func TestLateCommitHasItsDetail(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		s, q := w.sites[holder], question(w.consent(5))
		late := func(key string) ledger.ID {
			w.setFate(func(from exchange.Dept) fate {
				if from == holder {
					return drop
				}
				return deliver
			})
			if _, err := w.askWith(key, q); !exchange.Is(err, exchange.Undetermined) {
				t.Fatalf("an append that nobody has heard of: %v", err)
			}
			w.setFate(nil)
			w.deliverLate()
			all := w.accesses(holder)
			return all[len(all)-1].id
		}
		id := late("asked again")
		for range 2 {
			if _, d := w.detail(holder, id); d.Subject != q.Subject {
				t.Errorf("it is about %v", d.Subject)
			}
			s.restart()
		}
		if got, err := w.askWith("asked again", q); err != nil || got.Outcome != exchange.Allowed || w.released(holder) != 1 {
			t.Errorf("asked again: %v, %v", got.Outcome, err)
		}
		w.detail(holder, id)
		id = late("erased")
		w.ok(s.broker.Forget(holder, id))
		if _, ok, err := s.broker.member.SealedBody(holder, id); ok || err != nil {
			t.Errorf("after it was erased: %v, %v", ok, err)
		}
	})
}
