package broker

import (
	"context"
	"errors"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/core/tracing"
)

// OwnRequests makes and follows the exchanges that people ask for themselves, on the basis subject_request.
type OwnRequests struct{ b *Broker }

// OwnRequestsOf returns a broker's OwnRequests.
func OwnRequestsOf(b *Broker) OwnRequests { return OwnRequests{b} }

// Ask is [Broker.Ask], except that it stores only the entry's detail. The department keeps no data, so it owes no
// notice and no disposal. cert is the holder's signed record, if the legal basis asks for a certificate.
func (o OwnRequests) Ask(ctx context.Context, q exchange.Question) (none exchange.Answer, cert []byte, err error) {
	tracing.From(ctx).Hide(q.Subject)
	x := &outgoing{Broker: o.b, question: q}
	if err := q.Check(x.member.PopulationOf(q.Subject)); err != nil {
		return none, nil, err
	}
	if x.sent, err = x.newRequest(ctx, q, gm.Digest{}); err != nil {
		return none, nil, err
	}
	defer x.cfg.ObserveAsk.start(q.Holder, x.member.Clock)(&err)
	reply, err := x.send(ctx)
	if err != nil {
		return none, nil, err
	}
	recorded, err := x.verify(ctx, reply)
	if err != nil {
		return none, nil, err
	}
	entry := recorded.entry
	changes := []records.Change{recorded.keepDetail(x.member)}
	answer, err := x.open(ctx, recorded)
	if err == nil && answer.Outcome != exchange.Refused {
		changes = append(changes, x.queues.acks.Enqueue(local.BodyKey(entry.Author, entry.ID), entry.Author))
	}
	if err := errors.Join(err, x.db.Commit(changes...)); err != nil {
		return none, nil, err
	}
	delivered, err := x.deliver(recorded, answer)
	return delivered, x.certificate, err
}

// misusesPortalOperator reports whether a request hides its officer behind the portal's name, or fetches a person's own
// record under an officer's. Broker.Ask refuses that name, so no system can have such a record stored.
func misusesPortalOperator(q decision.Request) bool {
	own := q.OwnRequest()
	return !own.AsksRelationship() && (own != nil) != (q.Operator.Operator == exchange.PortalOperator)
}
