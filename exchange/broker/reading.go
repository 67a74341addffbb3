package broker

import (
	"context"

	"xinqiao/exchange/grounds"
	"xinqiao/ledger"
)

// reading is everything that one decision rests on, with what no ledger tells.
type reading struct {
	grounds.Reading
	accounts accounts // what answers have used up
}

// read gathers the facts of a request.
func (b *Broker) read(ctx context.Context, q request) (r reading, err error) {
	var rules, restrictions *ledger.Fact
	err = b.cfg.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		rules = v.Fact(ledger.FactRules, string(q.Holder))
		restrictions = v.Fact(ledger.FactRestrictions, string(q.Requester))
		r.Reading, err = b.party.Reader.Read(v, q)
		return err
	})
	if err != nil {
		return r, err
	}
	b.consents.CheckRevoked(q, &r.Reading)
	r.Facts.Signing = q.Signing(b.cfg.Engine)
	if r.accounts, err = b.accountsOf(q, r.Facts); err != nil {
		return r, err
	}
	if err := b.earlierReads.addTo(r.accounts.reads, operatorCounter(q), rules); err != nil {
		return r, err
	}
	if err := b.earlierReads.addTo(r.accounts.unit, unitCounter(q), restrictions); err != nil {
		return r, err
	}
	return r, b.count(r.accounts, &r.Facts)
}
