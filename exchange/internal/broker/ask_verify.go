package broker

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// recordedReply is a holder's reply with its request, and with its entry from this node's own replica.
type recordedReply struct {
	reply  reply
	req    decision.Request
	digest gm.Digest // of the signed request

	index  uint64      // the entry's position
	leaf   ledger.Leaf // the entry's commit time and result
	entry  ledger.Entry
	detail ledger.Body // decrypted from the reply
	signed []byte      // the signed response; set by decrypt
}

// verify is step 9. A holder that responds without recording, or records something else, is caught here, while the
// response is still encrypted.
func (x *outgoing) verify(ctx context.Context, got reply) (_ *recordedReply, err error) {
	r := &recordedReply{reply: got, digest: decision.Digest(x.member.Engine, x.sent.Request)}
	if r.req, err = local.ReadUnverified(x.sent.Request); err != nil {
		return nil, fmt.Errorf("the request that was sent: %w", err)
	}
	within, cancel := context.WithTimeout(ctx, x.cfg.AnswerWithin)
	defer cancel()
	r.index, r.leaf, r.entry, err = x.member.Ledger.Await(within, x.question.Holder, got.Entry)
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, &exchange.Error{Kind: exchange.Undetermined, Code: exchange.CodeNotRecorded, Op: opAsk,
			Msg:  "the holder responded, but this node's ledger lacks the entry so far; the response was not decrypted",
			Hint: "retry with the same idempotency key", Err: err}
	} else if err != nil {
		return nil, local.LedgerError(opAsk, err)
	}
	if err := r.checkEntry(x.member); err != nil {
		return nil, err
	}
	if err := x.checkNotWithdrawn(ctx, r); err != nil {
		return nil, err
	}
	if err := x.member.RefuseErased(opAsk, r.entry.Author, r.entry.ID); err != nil {
		return nil, err
	}
	return r, r.checkDetail(x.member, x.sent.Request)
}

// checkEntry checks that the entry describes exactly this request and this reply.
func (r *recordedReply) checkEntry(p *local.Member) error {
	mismatch := func(msg string) error { return invalidReply(exchange.CodeBinding, msg, nil) }
	a, sealed, denied := r.entry.Access, r.reply.Sealed, r.reply.Denial != nil
	switch {
	case r.entry.Kind != ledger.KindAccess || r.leaf.Result != ledger.Committed:
		return mismatch("the holder's entry is not a committed access")
	case a.Requester != p.Self || a.Request != r.digest:
		return mismatch("the holder's entry belongs to another request")
	case !r.req.NamedIn(a):
		return mismatch("the holder's entry has a different subject, class or epoch")
	case a.Outcome != exchange.Refused && !hasBasisOf(a, r.req):
		return mismatch("the holder's entry has a different legal basis or case")
	case a.Size != ledger.SizeBucket(len(sealed)):
		return mismatch("the holder's entry has a different response size")
	case denied != (a.Outcome == exchange.Refused) || denied == (sealed != nil):
		return mismatch("the reply's kind is not the outcome on the ledger")
	case sealed != nil && p.Engine.Sum(sealed) != a.Response:
		return mismatch("the response is not the one on the ledger")
	}
	return nil
}

// hasBasisOf reports whether an access has the request's legal basis and case. Otherwise the ledger has counted the
// read against another consent.
func hasBasisOf(a *ledger.Access, req decision.Request) bool {
	return req.Authority != nil && a.Basis.At(ledger.SlotAuthority).Key == req.Authority.Key &&
		a.Basis.At(ledger.SlotCase).Key == req.Case.Key
}

// checkNotWithdrawn rejects a response whose basis was withdrawn while it was in transit.
func (x *outgoing) checkNotWithdrawn(ctx context.Context, r *recordedReply) error {
	if r.entry.Access.Outcome == exchange.Refused {
		return nil
	}
	if err := x.revalidator.checkNotSuspended(ctx, r.index, r.req); err != nil {
		return err
	}
	slot, current, err := x.revalidator.current(ctx, *r.entry.Access, r.req, responseTerms{}) // open checks licences
	if err != nil || current {
		return err
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStale, Op: opAsk,
		Msg: "a basis of the decision was withdrawn or changed during delivery: " + slot.String() +
			"; the response was not decrypted",
		Hint: "retry with the same idempotency key for a new decision"}
}

// checkDetail decrypts the detail, and checks it against the entry's hash and the signed request. So the holder cannot
// show auditors another subject, field or operator than the request had.
func (r *recordedReply) checkDetail(p *local.Member, signedRequest []byte) error {
	detail, raw, hash, err := p.UnsealBody(r.entry.ID, r.reply.Body)
	if err != nil {
		return invalidReply(exchange.CodeEnvelope, "cannot decrypt the entry's detail", err)
	}
	expected := r.req.Body(r.entry.Access, detail, signedRequest) // our request's fields, with the holder's verdict
	if hash != r.entry.Access.Body || !bytes.Equal(expected, raw) {
		return invalidReply(exchange.CodeBinding,
			"the detail is not the one that the entry commits to, or not of this request", nil)
	}
	r.detail = detail
	return nil
}
