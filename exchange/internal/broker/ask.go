package broker

import (
	"context"
	"errors"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/tracing"
)

const opAsk = "broker.Ask"

// Ask is the requester's side of an exchange. It sends a request to its holder, and returns the answer once this node's
// own replica of the ledger has the entry for it. A recorded denial is an Answer, not an error.
//
// system is the calling system, which the API has authenticated, and key is its idempotency key. A retry with the same
// key and request continues the same exchange, even after a crash of either node. If the request is unanswered and has
// expired, or is about to, the retry starts a new exchange, which gets its own entry and counts as another read.
func (b *Broker) Ask(ctx context.Context, system, key string, q exchange.Question) (none exchange.Answer, err error) {
	tracing.From(ctx).Hide(q.Subject)
	x := &outgoing{Broker: b, system: system, question: q}
	if err := x.validate(ctx, key); err != nil { // 1. check the request's form
		return none, err
	}
	defer b.db.Lock(string(x.key[:]))()           // calls with one key take turns
	defer x.noteID(ctx)                           // for the caller's log line, whatever the result
	if answer, done, err := x.resume(ctx); done { // a retry continues from what an earlier call stored
		return answer, err
	}
	if err := x.sign(ctx); err != nil { // 2. sign and store the request
		return none, err
	}
	defer b.cfg.ObserveAsk.start(q.Holder, b.member.Clock)(&err)
	reply, err := x.send(ctx) // 3 to 8 run at the holder, in Broker.Answer
	if err != nil {
		return none, err
	}
	recorded, err := x.verify(ctx, reply) // 9. find the entry on our own replica, and compare it with the reply
	if err != nil {
		return none, err
	}
	answer, err := x.open(ctx, recorded) // 10. decrypt the response, and check its signatures and fields
	if err != nil {
		return none, errors.Join(err, b.db.Commit(recorded.keepDetail(b.member))) // as evidence against the holder
	}
	return x.store(ctx, recorded, answer) // 11. store the answer with its acknowledgement and the subject's notice
}

// outgoing is one request at its requester.
type outgoing struct {
	*Broker
	system   string
	question exchange.Question

	key         gm.Digest     // keyed hash of the system and its idempotency key; set by validate
	fingerprint gm.Digest     // keyed hash of the question; set by validate
	sent        storedRequest // set by resume or sign
	certificate []byte        // of a person's own record; set by open
}
