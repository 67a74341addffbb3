package broker

import (
	"cmp"
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/memo"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// readerSize is what a reader of the past counts for in its cache, in bytes.
const readerSize = 256 << 10

// pastWithdrawals finds the decisions that ended access to a stored response and were later replaced. It reads them
// from the ledger, so it makes no difference whether this node was running at the time, or has been restored since.
type pastWithdrawals struct {
	member *local.Member

	verdicts memo.Table[[2]uint64, string]        // by the index of the access and the newest version of its terms
	readers  memo.Table[uint64, *decision.Reader] // by moment, because a reader caches one version of each fact
}

// check fails if delivered would have failed at any moment since the access at index. The caller has checked the
// present.
func (p *pastWithdrawals) check(ctx context.Context, a *ledger.Access, index uint64, q decision.Request,
	retain string) error {
	var terms []*ledger.Fact
	err := p.member.Ledger.Read(ctx, func(v *ledger.View) error {
		terms = termsOf(v, a)
		return nil
	})
	if err != nil {
		return local.LedgerError("broker.Answered", err)
	}
	newest := slices.MaxFunc(terms, func(a, b *ledger.Fact) int { return cmp.Compare(a.Version, b.Version) }).Version
	if newest <= index {
		return nil
	}
	withdrawn, err := memo.Get(&p.verdicts, [2]uint64{index, newest}, func() (string, int, error) {
		moments, err := p.member.Ledger.Moments(terms, index)
		if err != nil {
			return "", 0, err
		}
		withdrawn, err := p.firstDenial(ctx, moments, a, q, retain)
		return withdrawn, 0, err
	})
	if err != nil || withdrawn == "" {
		return local.LedgerError("broker.Answered", err)
	}
	return withdrawnError(exchange.DenyWithdrawn, withdrawn)
}

// termsOf returns the facts that can end access and be changed back, with those that it takes to read them. A grant,
// a legal basis or a case that has ended never returns.
func termsOf(v *ledger.View, a *ledger.Access) []*ledger.Fact {
	terms := append(v.Parts(ledger.FactCatalogue, a.Holder),
		v.Fact(ledger.FactBaseline, string(exchange.Authority)),
		v.Fact(ledger.FactRules, string(a.Holder)),
		v.Fact(ledger.FactCatalogueReview, string(a.Holder)),
		v.Fact(ledger.FactMember, string(a.Holder)),
		v.Fact(ledger.FactRestrictions, string(a.Requester)),
		v.Fact(ledger.FactMember, string(a.Requester)))
	terms = append(terms, decision.DecidingFeatures(v)...)
	return slices.DeleteFunc(terms, func(f *ledger.Fact) bool { return f == nil })
}

// firstDenial names the guard that denied a response at the first moment at which one did, or returns "".
func (p *pastWithdrawals) firstDenial(ctx context.Context, moments []ledger.Moment, a *ledger.Access,
	q decision.Request,
	retain string) (string, error) {
	var present decision.Reading
	err := p.member.Ledger.Read(ctx, func(v *ledger.View) error {
		present, _ = p.member.Reader.Read(v, q) // as in delivered
		return nil
	})
	if err != nil {
		return "", err
	}
	f := withBasisInForce(present.Facts, q.Signing(p.member.Engine))
	for _, m := range moments {
		reader, _ := memo.Get(&p.readers, m.Size, func() (*decision.Reader, int, error) {
			return decision.NewReader(p.member.Engine, p.member.Ledger.Origin(), p.member.Log), readerSize, nil
		})
		if withdrawn := deniedUnder(m.View, reader, f, a, q, retain); withdrawn != "" {
			return withdrawn, nil
		}
	}
	return "", nil
}

// withBasisInForce leaves the legal basis and the case out of an evaluation that is about the terms alone.
func withBasisInForce(f policy.Facts, signing policy.Signing) policy.Facts {
	f.Signing = signing
	f.CaseOpen = true
	f.Authority.State = policy.StateActive
	return uncounted(f)
}

// deniedUnder evaluates the facts f under the terms in a view, and names the guard that denies, if any.
func deniedUnder(v *ledger.View, reader *decision.Reader, f policy.Facts, a *ledger.Access, q decision.Request,
	retain string) string {
	then, _ := reader.Read(v, q)    // a view of the past lacks all other facts
	if then.Facts.Baseline == nil { // without one, the rules could not be read, and expressed no decision
		return ""
	}
	f.At = local.Later(v.Now(), f.Authority.NotBefore)
	f.Baseline = then.Facts.Baseline
	f.Rules = then.Facts.Rules
	f.Restrictions = then.Facts.Restrictions
	f.HolderActive = v.Fact(ledger.FactMember, string(a.Holder)).In(v.Now())
	excuseStaff(v, q, &f)
	ruled := revalidator{reader: reader}.excuseHolder(v, a, q, then.Item, &f)
	return deniedBy(f, ruled, retain)
}
