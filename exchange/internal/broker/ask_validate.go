package broker

import (
	"context"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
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
	if err := q.Check(x.member.PopulationOf(q.Subject)); err != nil { // a ledger has real or synthetic identifiers
		return err
	}
	if err := x.member.CheckRequested(ctx, q.Subject); err != nil { // an area must be our own
		return err
	}
	if q.Operator == exchange.PortalOperator {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/operator", Op: opAsk,
			Msg: "this name is reserved for people's own requests", Hint: "name the officer who handles the case"}
	}
	if x.key, err = requestKey(x.member.Keys, x.system, key); err != nil {
		return err
	}
	q.Signatures = nil // the officers may sign again for a retry
	x.fingerprint, err = x.member.Keys.LocalTag("question", canon.MustMarshal(q))
	return err
}

// requestKey returns the key of the record that a system's idempotency key stands for.
func requestKey(keys local.Keys, system, key string) (gm.Digest, error) {
	return keys.LocalTag("idempotency", []byte("ask\x00"+system+"\x00"+key))
}
