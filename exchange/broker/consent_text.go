package broker

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/party"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// PrintedReceipt returns what a person takes home who has given or withdrawn a consent at a
// window of this department, in Chinese and in English: who gets what, why and until when,
// how to withdraw, and the ledger's receipt. It names nobody.
func (b *Broker) PrintedReceipt(ctx context.Context, id string) (string, error) {
	info, err := b.Authority(ctx, id)
	if err != nil {
		return "", err
	}
	r, known, err := b.ownRecord(ctx, id)
	if err != nil {
		return "", err
	}
	if !known || r.Basis != policy.Consent {
		return "", &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.PrintedReceipt",
			Msg: "this department has registered no such consent", Hint: "the department that registered a consent prints its receipt; other bases have none"}
	}
	unit, err := b.unitOf(id)
	if err != nil {
		return "", err
	}
	s, err := b.notices.Renderer(ctx)
	if err != nil {
		return "", err
	}
	retain, err := b.keptFor(ctx, r)
	if err != nil {
		return "", err
	}
	return s.Receipt(r, info, unit, retain), nil
}

// keptFor returns the longest time for which the provider's rules let the grantee keep what it
// gets under the record, as an ISO 8601 duration; "" where no rule opens anything.
func (b *Broker) keptFor(ctx context.Context, r authority.Record) (retain string, err error) {
	err = b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		words, err := b.party.Reader.Words(v)
		if err != nil {
			return nil // a person gets a receipt all the same
		}
		now := b.cfg.Clock()
		for _, rule := range b.rulesUnder(v, words, r) {
			if slices.ContainsFunc(rule.Purposes, func(p exchange.Purpose) bool { return slices.Contains(r.Purposes, p) }) &&
				party.AddPeriod(now, rule.Retain).After(party.AddPeriod(now, retain)) {
				retain = rule.Retain
			}
		}
		return nil
	})
	return retain, err
}
