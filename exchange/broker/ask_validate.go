package broker

import (
	"context"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/ledger"
)

// storedRequest is the signed request of an idempotency key.
type storedRequest struct {
	Question gm.Digest `cbor:"1,keyasint"` // outgoing.fingerprint
	ID       ledger.ID `cbor:"2,keyasint"`
	Request  []byte    `cbor:"3,keyasint"` // signed; empty once the exchange was erased
	Expires  int64     `cbor:"4,keyasint"` // Unix ms
}

// validate is step 1. It checks the request's form, and derives the hashes by which a retry is recognised.
func (x *outgoing) validate(ctx context.Context, key string) (err error) {
	q := x.question
	if err := q.Check(x.party.PopulationOf(q.Subject)); err != nil {
		return err
	}
	if err := x.party.CheckRequested(ctx, q.Subject); err != nil {
		return err
	}
	if x.key, err = requestKey(x.cfg.Keys, x.system, key); err != nil {
		return err
	}
	q.Signatures = nil // the officers may sign again for a retry
	x.fingerprint, err = x.cfg.Keys.LocalTag("question", canon.MustMarshal(q))
	return err
}

// requestKey returns the key of the record that a system's idempotency key stands for.
func requestKey(keys party.Keys, system, key string) (gm.Digest, error) {
	return keys.LocalTag("idempotency", []byte("ask\x00"+system+"\x00"+key))
}

// resume loads the request of an earlier call with the same key. If that call got its answer, resume returns it, unless
// its consent or another basis has been withdrawn since. If done is false, the request has to be sent.
func (x *outgoing) resume(ctx context.Context) (answer exchange.Answer, done bool, err error) {
	earlier, found, err := x.tables.requests.Get(x.key[:])
	switch {
	case err != nil || !found:
		return answer, err != nil, err
	case len(earlier.Request) == 0:
		return answer, true, party.ErasedError(opAsk)
	case earlier.Question != x.fingerprint:
		return answer, true, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: opAsk,
			Msg: "the idempotency key was used for another request", Hint: "use a new key for each request"}
	}
	x.sent = earlier
	answer, err = x.Answered(ctx, x.system, earlier.ID.String())
	return answer, !exchange.Is(err, exchange.NotFound), err
}
