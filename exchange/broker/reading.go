package broker

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/rule"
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
		r.Reading, err = b.reader.Read(v, q)
		return err
	})
	if err != nil {
		return r, err
	}
	b.checkRevoked(q, &r)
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

// words returns the words of a view for people, who also want the members' names, and the
// authority's baseline, which is nil when there is none.
func (b *Broker) words(v *ledger.View) (rule.Vocabulary, *policy.Baseline, error) {
	w, err := b.reader.Words(v)
	if err != nil {
		return w.Vocabulary, nil, err
	}
	for _, f := range v.All(ledger.FactMember) {
		m, err := ledger.DecodeMember(f.Content)
		if err != nil {
			return w.Vocabulary, w.Baseline, err
		}
		w.Depts = append(w.Depts, policy.Term{Code: f.Key, ZH: m.Name, EN: m.NameEN})
	}
	return w.Vocabulary, w.Baseline, nil
}

// party reads what the ledger says of a department now.
func (b *Broker) party(ctx context.Context, dept exchange.Dept) (p party, err error) {
	err = b.cfg.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		p, err = grounds.ReadParty(v, dept)
		return err
	})
	return p, err
}
