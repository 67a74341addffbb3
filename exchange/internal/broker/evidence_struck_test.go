package broker

import (
	"context"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
	"xinqiao/policy/authority"
)

// with returns the selection with more entries of the ledger in it.
func (w *world) with(s verify.Selection, more ...uint64) verify.Selection {
	w.t.Helper()
	for _, index := range more {
		s.Proofs = append(s.Proofs, must[exchange.LedgerProof](w.t)(w.sites[holder].ledger.Proof(w.t.Context(), index)))
	}
	return s
}

// changes lists the entries that have changed facts of a type.
func (w *world) changes(t ledger.FactType, action ledger.Action) (list []uint64) {
	w.t.Helper()
	l := w.sites[holder].ledger
	for index := range l.Size() {
		if _, e, err := ledger.DecodeLeaf(must[[]byte](w.t)(l.Leaf(index))); err == nil && e.Fact != nil && e.Fact.Type == t && e.Fact.Action == action {
			list = append(list, index)
		}
	}
	return list
}

// lies has the holder's node answer with a lie from now on.
func (w *world) lies(l lie) {
	w.ask = func(ctx context.Context, _, _ exchange.Dept, msg []byte) ([]byte, error) {
		return l.answer(ctx, w, msg)
	}
}

// saying is a denial for one reason.
func saying(code exchange.Code, detail string) lie {
	list := []exchange.Reason{{Code: code, Detail: detail}}
	return lie{refuse: true, body: func(b *ledger.Body) { b.Reasons = list }, response: func(_ *world, r *decision.Response) { r.Reasons = list }}
}

// wantConvicted wants evidence about all accesses, with more entries beside them, to fail.
func (w *world) wantConvicted(what string, want verify.Reason, more ...uint64) {
	w.t.Helper()
	if r, err := w.evidence(w.with(w.selection(), more...)); r.Reason != want || r.Proven {
		w.t.Errorf("%s: %v, want %s", what, err, want)
	}
	if r, err := verify.Run(w.ranged(0), w.trust(), rejudge.New()); r.Reason != want || len(r.Wrong) == 0 {
		w.t.Errorf("%s, in a range: %v, want %s", what, err, want)
	}
}

// TestEvidenceAfterStrikes: decisions about people who were struck off the roster, on that
// roster and on later ones that still have them, are made again, and so are those about their
// colleagues.
func TestEvidenceAfterStrikes(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id, me := w.consent(9), w.sites[asker].tickets[0]
		ask := func(key string, want ...exchange.Code) {
			t.Helper()
			w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith(key, question(id))).Reasons), want...)
		}
		next := w.signedRoster(asker, 5, me)
		ask("before")
		w.strike(asker, boss)
		ask("a colleague was struck off")
		w.strike(asker, handler)
		ask("struck off", exchange.DenyOperator, exchange.DenyRequester)
		w.publish(asker, next)
		ask("on a later roster", exchange.DenyOperator, exchange.DenyRequester)
		w.hire(asker, authority.Operator{ID: handler, Role: "case_handler"})
		ask("back")
		w.wantJudged("", "", "", "", "")
		w.wantRange("", "", "", "", "")
		all := w.changes(ledger.FactRoster, ledger.Strike)
		if r, err := w.evidence(w.with(w.selection(), all...)); err != nil {
			t.Errorf("with every strike in the file: %v, %+v", err, r)
		}
		w.wantRejudged(w.draft(holder), "allowed", "allowed", "operator requester", "operator requester", "allowed")
	})
}

// TestLiesAboutStrikes: a holder that answers somebody who was struck off, or denies somebody
// who was not.
func TestLiesAboutStrikes(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	hides := func(b *ledger.Body) {
		b.Rule, b.Beside = "marriage-01", b.Beside[1:] // the strike comes first
	}
	t.Run("denied as struck off", func(t *testing.T) {
		t.Parallel()
		c.play(t, func(t *testing.T, w *world) {
			id := w.consent(5)
			w.strike(asker, boss)
			w.lies(saying(exchange.DenyOperator, ""))
			must[exchange.Answer](t)(w.askWith("k", question(id)))
			w.wantConvicted("on the roster", verify.ReasonDecision)
		})
	})
	t.Run("answered on the roster", func(t *testing.T) {
		t.Parallel()
		c.play(t, func(t *testing.T, w *world) {
			id := w.consent(5)
			w.strike(asker, handler)
			w.lies(lie{body: hides})
			must[exchange.Answer](t)(w.askWith("k", question(id)))
			w.wantConvicted("struck off", verify.ReasonBasis)
		})
	})
	t.Run("answered on a later one", func(t *testing.T) {
		t.Parallel()
		c.play(t, func(t *testing.T, w *world) {
			next := w.signedRoster(asker, 5, w.sites[asker].tickets[0])
			id := w.consent(5)
			w.strike(asker, handler)
			w.publish(asker, next)
			w.lies(lie{body: hides})
			must[exchange.Answer](t)(w.askWith("k", question(id)))
			w.wantJudged("") // until somebody shows the strike
			w.wantConvicted("with the strike", verify.ReasonBasis, w.changes(ledger.FactRoster, ledger.Strike)...)
		})
	})
}

// TestEvidenceOfEmergencies: decisions on emergencies are made again by what had become then of
// all that the department had declared.
func TestEvidenceOfEmergencies(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		ask := func(id string, want ...exchange.Code) {
			t.Helper()
			w.wantCodes(w.urgently(id, wife()), want...)
		}
		first := must[exchange.AuthorityInfo](t)(w.declare(w.urgent("120-1"))).ID
		ask(first)
		w.pass(time.Minute)
		w.review(t, other, verdict(t, first, authority.Unjustified))
		ask(first)
		w.pass(time.Minute)
		w.decree(verdict(t, first, authority.Unjustified))
		ask(first, exchange.DenyEmergency)
		w.pass(2 * time.Hour)
		w.decree(verdict(t, first, authority.Lifted))
		second := w.forge(w.urgent("120-2"), nil)
		ask(second)
		w.pass(2 * time.Hour)
		ask(second, exchange.DenyAuthExpired)
		w.review(t, holder, verdict(t, second, authority.Justified)) // which does not count
		w.pass(7 * 24 * time.Hour)
		ask(w.forge(w.urgent("120-3"), nil), exchange.DenyEmergency)
		w.review(t, other, verdict(t, second, authority.Justified))
		ask(w.forge(w.urgent("120-4"), nil))
		w.pass(4 * time.Hour)
		ask(w.forge(w.urgent("120-4"), func(r *authority.Record, shown *ledger.FactChange) {
			r.Incident.Salt[0] ^= 1
			shown.Commitment = r.Tag(w.engine)
		}), exchange.DenyAuthExpired)
		ask(w.forge(w.urgent("120-5"), func(r *authority.Record, _ *ledger.FactChange) { r.Incident.Second.Operator = "op-9999" }), exchange.DenyOperator)
		w.wantJudged("", "", "", "", "", "", "", "", "")
		w.wantRange("", "", "", "", "", "", "", "", "")
		every := append(w.changes(ledger.FactEmergency, ledger.Set), w.changes(ledger.FactReview, ledger.Set)...)
		if r, err := w.evidence(w.with(w.selection(), every...)); err != nil {
			t.Errorf("with all emergencies in the file: %v, %+v", err, r)
		}
	})
}

// TestLiesAboutEmergencies: a holder that denies an emergency without a reason, or answers one
// of a department whose right is suspended.
func TestLiesAboutEmergencies(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, l := range map[string]lie{
		"as suspended": saying(exchange.DenyEmergency, ""),
		"as over":      saying(exchange.DenyAuthExpired, ""),
		"as invented":  saying(exchange.DenyOperator, "emergency"),
	} {
		t.Run("denied "+name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				id := must[exchange.AuthorityInfo](t)(w.declare(w.urgent("120-1"))).ID
				w.lies(l)
				w.urgently(id, wife())
				w.wantConvicted(name, verify.ReasonDecision)
			})
		})
	}
	for name, test := range map[string]struct {
		lie  lie
		want verify.Reason // with what the holder says that it has seen
	}{
		"openly":                        {lie{}, verify.ReasonDecision},
		"and leaves one out":            {lie{body: func(b *ledger.Body) { b.Emergencies.Count-- }}, verify.ReasonBasis},
		"and has not seen what was new": {lie{body: func(b *ledger.Body) { b.Emergencies = ledger.Seen{Count: 1, Newest: b.Emergencies.Newest - 2} }}, ""},
	} {
		t.Run("answered "+name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				id := must[exchange.AuthorityInfo](t)(w.declare(w.urgent("120-1"))).ID
				w.decree(verdict(t, id, authority.Unjustified))
				w.pass(10 * time.Minute)
				test.lie.body = then(test.lie.body, func(b *ledger.Body) { b.Rule = "marriage-01" })
				w.lies(test.lie)
				q := question(id)
				q.Views = []exchange.View{value("spouse_name")}
				_, err := w.askWith("lied to", q)
				if err == nil || exchange.AsError(err).Code != exchange.DenyEmergency {
					t.Errorf("the requester's node accepts the response: %v", err)
				}
				if test.want == "" {
					w.wantJudged("") // until somebody shows the review
					w.wantConvicted(name, verify.ReasonBasis, w.changes(ledger.FactReview, ledger.Set)...)
					return
				}
				w.wantConvicted(name, test.want)
			})
		})
	}
}

// then does one thing after another.
func then(first, second func(*ledger.Body)) func(*ledger.Body) {
	return func(b *ledger.Body) {
		if first != nil {
			first(b)
		}
		second(b)
	}
}
