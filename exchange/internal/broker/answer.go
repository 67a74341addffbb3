package broker

import (
	"context"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/tracing"
	"xinqiao/ledger"
)

const (
	opAnswer      = "broker.Answer"
	holderTimeout = 20 * time.Second
)

// Answer is the holder's side of an exchange. msg is a signed request, and from is the department that the connection
// has authenticated. The result is an encoded reply for the requester's [Broker.Ask].
//
// A denial and "no record" are replies too: they pass through the same steps, so they are signed and recorded. Only
// denials beyond fair.DenialShare become errors; see countDenial. An error means that nothing was released.
func (b *Broker) Answer(ctx context.Context, from exchange.Dept, msg []byte) (_ []byte, err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), holderTimeout) // finish even if the requester leaves
	defer cancel()

	x := newIncoming(b, from, msg)
	x.withinShare = fair.IsWithinShare(ctx)
	ctx = x.follow(ctx)
	defer func() { x.logAnswer(ctx, err) }()
	defer b.cfg.ObserveAnswer.start(from, b.member.Clock)(&err)
	if err := x.authenticate(ctx); err != nil { // 3. check the signature, audience and expiry
		return nil, err
	}
	defer b.db.Lock(string(x.outboxKey()))()     // copies of one request take turns
	if reply, done, err := x.resend(ctx); done { // a retry gets the response that step 6 stored
		return reply, err
	}
	return retryIfStale(func() ([]byte, error) {
		decided, err := x.decide(ctx) // 4. evaluate the policy against the ledger's facts
		if err != nil {
			return nil, err
		}
		result, err := x.fetch(ctx, decided) // 5. if permitted, read the source and select the permitted fields
		if err != nil {
			return nil, err
		}
		prepared, err := x.prepare(decided, result) // 6. sign, encrypt and store the response and its entry
		if err != nil {
			return nil, err
		}
		if err := x.record(ctx, prepared); err != nil { // 7. append the entry; the ledger checks that it is not stale
			return nil, err
		}
		reply, err := x.release(ctx, prepared) // 8. release the response against the ledger's receipt
		if err == nil {
			b.cfg.Observe(decided.Allow, prepared.signedAt.Sub(decided.at), b.member.Clock().Sub(prepared.signedAt))
		}
		return reply, err
	})
}

// incoming is one request at its holder.
type incoming struct {
	*Broker
	from   exchange.Dept
	msg    []byte    // the signed request
	digest gm.Digest // of msg

	// authenticate sets these. If rejection is not nil, nothing in req can be trusted.
	req       decision.Request
	rejection *exchange.Reason

	withinShare bool      // the requester says that the calling system has not used up its share of denials
	staleEntry  ledger.ID // of the previous decision on this request, if any; the next entry refers to it

	// For the log.
	trace    *tracing.Trace // set by follow
	released *prepared      // set by release
}

func newIncoming(b *Broker, from exchange.Dept, msg []byte) *incoming {
	return &incoming{Broker: b, from: from, msg: msg, digest: decision.Digest(b.member.Engine, msg)}
}
