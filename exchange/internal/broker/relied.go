package broker

import (
	"cmp"
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// Relied checks a response on which this department has decided, and whose case it has closed since. It returns the
// response without its content. The error is Denied if a decision other than that closing has ended access to it.
func Relied(ctx context.Context, b *Broker, id string) (exchange.Answer, error) {
	const op = "broker.Relied"
	var none exchange.Answer
	key, err := ledger.ParseID(id)
	if err != nil {
		return none, noResponse(op)
	}
	if err := b.member.Sync(ctx); err != nil {
		return none, err
	}
	stored, ok, err := b.tables.answers.Get(key[:])
	if err != nil || !ok {
		return none, cmp.Or(err, error(noResponse(op)))
	}
	receipt, entry, err := b.member.Receipt(ctx, stored.Author, stored.Entry)
	if err != nil {
		return none, err
	}
	q, err := sentRequest(b.member, entry)
	if err != nil || q.Item == "" { // it was erased a moment ago
		return none, cmp.Or(err, error(noResponse(op)))
	}
	a := stored.Answer
	var withdrawn string
	err = b.member.Ledger.Read(ctx, func(v *ledger.View) error {
		withdrawn = endedFact(v, entry.Access)
		if withdrawn == "" || withdrawn == ledger.SlotAuthority.String() || withdrawn == ledger.SlotCase.String() {
			now, _ := b.member.Reader.Read(v, q)
			f := withBasisInForce(now.Facts, q.Signing(b.member.Engine))
			withdrawn = deniedUnder(v, b.member.Reader, f, entry.Access, q, a.Retain)
		}
		return nil
	})
	if err != nil {
		return none, local.LedgerError(op, err)
	}
	if withdrawn != "" {
		return none, withdrawnError(exchange.DenyWithdrawn, withdrawn)
	}
	if err := b.withdrawals.check(ctx, entry.Access, receipt.Index, q, a.Retain); err != nil {
		return none, err
	}
	return exchange.Answer{ID: id, Holder: a.Holder, Item: a.Item, Receipt: receipt},
		checkContent(ctx, b, entry, a, &exchange.Answer{})
}

// RequestOf returns the request of a stored response. It is empty for an unknown, denied or erased one.
func RequestOf(ctx context.Context, b *Broker, id string) (none decision.Request, _ error) {
	key, _ := ledger.ParseID(id) // no response has the zero ID
	stored, ok, err := b.tables.answers.Get(key[:])
	if err != nil || !ok || stored.Answer.Outcome == exchange.Refused {
		return none, err
	}
	_, entry, err := b.member.Receipt(ctx, stored.Author, stored.Entry)
	if err != nil {
		return none, err
	}
	return sentRequest(b.member, entry)
}
