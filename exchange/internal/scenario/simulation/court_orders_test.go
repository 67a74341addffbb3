//go:build long && !race

package simulation

import (
	"bytes"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

const courtOrder = "court order" // a kind of basis

// signByOfficers has the step's two officers sign what a node has given them.
func (s *simulation) signByOfficers(st step, message []byte) (signatures []exchange.OfficerSignature) {
	parts := bytes.SplitN(message, []byte{0}, 3) // the suite, the domain and the statement
	for _, name := range st.officers() {
		signature := must(s.keys[string(name)].Sign(string(parts[1]), parts[2]))
		signatures = append(signatures, exchange.OfficerSignature{By: name, Value: signature.ASN1()})
	}
	return signatures
}

func (s *simulation) signOrder(st step, b *basis) exchange.CourtOrderForm {
	form := exchange.CourtOrderForm{Covered: s.covered(b), Number: "执" + b.number, Document: hashOf(b.number)}
	form.Signatures = s.signByOfficers(st, must(s.system(requester).CourtOrderToSign(s.ctx, form)))
	return form
}

// registerOrder reads on a new order. The requests under every second one defer their notices.
func (s *simulation) registerOrder(st step) {
	b := s.register(st, courtOrder, longLife)
	if s.turn(st)%2 == 1 {
		b.deferral = oneOf(s.rand, shortLife, longLife)
	}
	s.ask(st, b)
	if b.deferral > 0 {
		s.audit(st)
	}
}

func (s *simulation) recentOrder() *basis {
	return recent(s.rand, filter(s.bases, func(b *basis) bool { return b.kind == courtOrder }))
}

func (s *simulation) readOnOrder(st step) { s.ask(st, s.recentOrder()) }

// replayOrder registers a withdrawn order again, with its first signatures.
func (s *simulation) replayOrder(step) {
	b := s.recentOrder()
	s.dependOnRoster()
	must(s.system(requester).Withdraw(s.ctx, b.id, witnesses()[0], "requested"))
	b.withdrawn = true
	for _, b := range filter(s.bases, func(b *basis) bool { return b.kind == courtOrder && b.withdrawn }) {
		again := must(s.system(requester).RegisterCourtOrder(s.ctx, client.NewKey(), s.orders[b]))
		if again.ID != b.id || again.State != "withdrawn" {
			s.violate(revoked, "a withdrawn order is registered again", again)
		}
	}
	s.ask(step{clerk: "witness"}, b)
}

func (s *simulation) inHours(n int) time.Time {
	return s.Now().Add(time.Duration(n) * time.Hour).Truncate(time.Second)
}

// deferNotices defers the notice of each read on an order. The court must still owe it, whatever it has lost since.
func (s *simulation) deferNotices(st step) {
	s.dependOnRoster()
	d := exchange.Deferral{Reason: exchange.ObstructsDuty, Until: s.inHours(longLife), Supervisor: supervisor}
	if st.slip == "one officer" {
		d.Supervisor = exchange.Operator(st.clerk)
	}
	for _, r := range filter(s.responses, func(r *response) bool { return r.basis.kind == courtOrder }) {
		notice, err := s.system(requester).DeferNotice(s.ctx, r.id, d)
		s.requireTwo(st, err)
		if notice.State != exchange.NoticeDeferred || notice.Subject != r.basis.person.subject() {
			s.violate(recorded, "a deferred notice is not owed to the person", notice)
		}
	}
}
