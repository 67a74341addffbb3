package broker

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// store is step 11. It commits the answer, encrypted, in one transaction with its detail and obligations, so that the
// department never has the data without them. The calling system gets the answer with a receipt for its entry.
func (x *outgoing) store(ctx context.Context, r *recordedReply, answer answerRecord) (none exchange.Answer, _ error) {
	x.member.Crash("requester-before-store")
	entry := r.entry
	changes, err := x.obligations(ctx, r.req, entry, answer)
	if err != nil {
		return none, err
	}
	if answer.certifiable() {
		signed, err := x.tables.signed.Set(r.req.ID[:], r.signed)
		if err != nil {
			return none, err
		}
		changes = append(changes, signed)
	}
	stored := storedAnswer{System: x.system, Author: entry.Author, Entry: entry.ID, Answer: answer, Key: x.key[:]}
	if err := x.tables.answers.Put(r.req.ID[:], stored, append(changes, r.keepDetail(x.member))...); err != nil {
		return none, err
	}
	x.member.Crash("requester-after-store")
	return x.deliver(r, answer)
}

// deliver indexes the stored detail, and returns the answer with a receipt for its entry.
func (x *outgoing) deliver(r *recordedReply, answer answerRecord) (none exchange.Answer, _ error) {
	entry := r.entry
	x.indexDetail(entry.Author, entry.ID, r.detail, x.system)
	hash, err := x.member.Ledger.LeafHash(r.index)
	if err != nil {
		return none, err
	}
	receipt := ledger.PublicReceipt(x.member.Ledger.Origin(), entry.Author, entry.ID, r.index, hash, r.leaf.At())
	return answer.public(x.sent.ID, receipt), nil
}

// obligations returns the records of what the requester must do after receiving data: notify the subject, dispose of
// the data in time, watch its licences for revocation, and acknowledge the response on the ledger.
func (b *Broker) obligations(ctx context.Context, req decision.Request, entry ledger.Entry,
	a answerRecord) ([]records.Change, error) {
	if a.Outcome == exchange.Refused {
		return nil, nil
	}
	changes, err := b.notices.Prepare(ctx, req, entry, a.Outcome, a.Retain)
	if a.hasData() {
		changes = append(changes, b.retention.start(entry, a.Retain)...)
	}
	for _, l := range a.licences() {
		changes = append(changes, b.licenceEvents.hold(a.Holder, l, req.ID)...)
	}
	return append(changes, b.queues.acks.Enqueue(local.BodyKey(entry.Author, entry.ID), entry.Author)), err
}

// keepDetail returns the change that stores the entry's encrypted detail.
func (r *recordedReply) keepDetail(p *local.Member) records.Change {
	return p.Bodies.Set(local.BodyKey(r.entry.Author, r.entry.ID), r.reply.Body)
}
