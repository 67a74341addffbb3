package broker

import (
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// courtOrder makes the requester a court, and returns an order that two of its officers have signed.
func (w *world) courtOrder() exchange.CourtOrderForm {
	keys := w.handOut()
	w.baseline("bases: [consent,", "courts: [zhujian]\nbases: [consent, legal_claim,")
	w.publishRule("basis: [consent,", "basis: [consent, legal_claim,")
	f := exchange.CourtOrderForm{Covered: w.form(5).Covered, Number: "执1号", Document: strings.Repeat("c7", 32)}
	message := must[[]byte](w.t)(w.sites[asker].broker.consents.CourtOrderToSign(w.t.Context(), f))
	for _, by := range []exchange.Operator{reviewer, boss} {
		signature := must[gm.Signature](w.t)(w.engine.Sign(keys[by], message))
		f.Signatures = append(f.Signatures, exchange.OfficerSignature{By: by, Value: signature.ASN1()})
	}
	return f
}

func (w *world) registerOrder(key string, f exchange.CourtOrderForm) exchange.AuthorityInfo {
	w.t.Helper()
	info, err := w.sites[asker].broker.consents.RegisterCourtOrder(w.t.Context(), "counter", key, f)
	w.ok(err)
	return info
}

func TestCourtOrder(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		f := w.courtOrder()
		w.rosterInParts(w.sites[asker].tickets...)
		id := w.registerOrder("first", f).ID
		w.wantDecided("allowed", id)
		f.Signatures[0], f.Signatures[1] = f.Signatures[1], f.Signatures[0]
		if again := w.registerOrder("second", f); again.ID != id || again.Reads != 1 {
			t.Errorf("registered again: %+v", again)
		}
		q := question(id)
		q.Subject = stranger()
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("stranger", q)).Reasons), exchange.DenyAuthScope)
		w.publishRule()
		w.wantDecided("rule", id, exchange.DenyBasis)
		w.baseline("bases: [consent,", "bases: [consent, legal_claim,")
		w.strike(asker, boss)
		w.wantDecided("no court, suspended", id, exchange.DenyBasis, exchange.DenyBaseline, exchange.DenyOperator)
		w.wantJudged("", "", "", "")
	})
}

func TestWithdrawnCourtOrderStaysWithdrawn(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		f := w.courtOrder()
		id := w.registerOrder("first", f).ID
		w.withdrawBy(asker, id)
		if again := w.registerOrder("second", f); again.State != string(policy.StateWithdrawn) {
			t.Errorf("registered again: %+v", again)
		}
		w.wantDecided("withdrawn", id, exchange.DenyWithdrawn)
	})
}

// The holder does not rely on the checks of the court's node.
func TestHolderVerifiesCourtOrders(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*authority.Record){
		"another id":     func(r *authority.Record) { r.ID[0]++ },
		"more reads":     func(r *authority.Record) { r.Use.MaxReads++ },
		"another number": func(r *authority.Record) { r.Order.Number += "2" },
		"one officer":    func(r *authority.Record) { r.Order.Officers[1] = r.Order.Officers[0] },
		"one signature":  func(r *authority.Record) { r.Order.Officers[1].Signature = r.Order.Officers[0].Signature },
		"off the roster": func(r *authority.Record) { r.Order.Officers[1].Ticket.Operator = "invented" },
	} {
		t.Run(name, func(t *testing.T) {
			newCast(t).play(t, func(t *testing.T, w *world) {
				f := w.courtOrder()
				w.consent(1) // opens the case
				message, id := authority.CourtOrderMessage(w.engine, origin, asker, f)
				officers, err := w.sites[asker].broker.member.TwoSigners(t.Context(), "test", message, f.Signatures)
				w.ok(err)
				r := must[authority.Record](t)(authority.FromCourtOrder(id, asker, f, officers, profile.CN(), w.now()))
				change(&r)
				w.wantDecided(name, w.sites[asker].forgeBasis(r), exchange.DenyOperator)
			})
		})
	}
}

func TestCourtOrderNoticeIsNeverOmitted(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b := w.sites[asker].broker
		id := w.registerOrder("order", w.courtOrder()).ID
		a := must[exchange.Answer](t)(w.askWith("read", question(id)))
		w.restore(asker, func([]byte) {}, "authority", "body", "answer", "notice", "due")
		_, err := b.notices.Defer(t.Context(), "counter", a.ID,
			exchange.Deferral{Reason: exchange.Confidentiality, Until: w.now().Add(time.Minute), Supervisor: boss})
		w.ok(err)
		entry := must[ledger.ID](t)(ledger.ParseID(a.Receipt.Entry))
		w.erase(asker, entry)
		w.ok(b.Forget(holder, entry))
		if due := w.due(); len(due) != 0 {
			t.Errorf("due while deferred: %+v", due)
		}
		w.advance(time.Minute)
		if due := w.due(); len(due) != 1 || due[0].Basis != string(exchange.BasisLegalClaim) {
			t.Fatalf("after a restore, a deferral and an erasure: %+v", due)
		}
		_, err = b.notices.MarkDelivered(t.Context(), "counter", a.ID, exchange.Delivery{Channel: "post", At: w.now()})
		w.ok(err)
		w.wantRows(asker, map[string]int{"notice": 0})
		w.wantDecided("recovered", id)
	})
}
