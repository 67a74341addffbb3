package local

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// members returns what each active member holds, in order of name.
func (p *Member) members(v *ledger.View) (all []*decision.Holdings) {
	for _, m := range v.All(ledger.FactMember) {
		if m.In(v.Now()) {
			all = append(all, p.Reader.Holdings(v, exchange.Dept(m.Key)))
		}
	}
	return all
}

// listing is the catalogue of all, kept until that of one changes.
type listing struct {
	of    []*decision.Holdings
	items []exchange.CatalogueItem
}

// Catalogue lists what is in force of every active member's catalogue, in order of holder
// and item. The list is shared: the caller must not change it.
func (p *Member) Catalogue(ctx context.Context) ([]exchange.CatalogueItem, error) {
	var of []*decision.Holdings
	err := p.Ledger.Read(ctx, func(v *ledger.View) error {
		of = p.members(v)
		return nil
	})
	p.mu.Lock()
	defer p.mu.Unlock()
	if !slices.Equal(of, p.listing.of) {
		p.listing = listing{of: of}
		for _, h := range of {
			for _, l := range h.Items {
				if l.InForce() {
					p.listing.items = append(p.listing.items, *l.CatalogueItem)
				}
			}
		}
	}
	return p.listing.items, err
}

// Listed lists every active member's catalogue as it stands on the ledger, also what is
// not in force, in order of holder and item.
func (p *Member) Listed(ctx context.Context) (all []decision.Listed, err error) {
	err = p.Ledger.Read(ctx, func(v *ledger.View) error {
		all = nil
		for _, h := range p.members(v) {
			all = append(all, h.Items...)
		}
		return nil
	})
	return all, err
}

// itemVocabulary are the items that rules may speak of, this department's own first. A member
// can add words by its catalogue and never take any away, or it could have others' rules
// refused: an item that several list has the fields of all.
func (p *Member) itemVocabulary(v *ledger.View) (words []exchange.CatalogueItem) {
	at := map[exchange.Item]int{}
	for _, h := range append([]*decision.Holdings{p.Reader.Holdings(v, p.Self)}, p.members(v)...) {
		for _, l := range h.Items {
			if i, known := at[l.Item]; !known && l.Complete {
				at[l.Item] = len(words)
				words = append(words, *l.CatalogueItem)
			} else if l.Complete && words[i].Holder != l.Holder {
				words[i].Fields = join(words[i].Fields, l.Fields)
			}
		}
	}
	return words
}

// join returns the fields of both lists, with the predicates of both.
func join(a, b []exchange.CatalogueField) []exchange.CatalogueField {
	all := slices.Clone(a)
	for _, f := range b {
		i := slices.IndexFunc(all, func(have exchange.CatalogueField) bool { return have.Name == f.Name })
		if i < 0 {
			all = append(all, f)
			continue
		}
		all[i].Sensitive = all[i].Sensitive || f.Sensitive
		for _, p := range f.Predicates {
			if !slices.Contains(all[i].Predicates, p) {
				all[i].Predicates = append(slices.Clip(all[i].Predicates), p)
			}
		}
	}
	return all
}

// Vocabulary returns the words of a view for people, who also want the members' names, and the
// authority's baseline, which is nil when there is none.
func (p *Member) Vocabulary(v *ledger.View) (rule.Vocabulary, *policy.Baseline, error) {
	w, err := p.Reader.Vocabulary(v)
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

// RuleVocabulary returns the vocabulary in which this department's rules have to be written
// now: what the ledger holds, and nothing that was dropped since.
func (p *Member) RuleVocabulary(ctx context.Context) (vocabulary rule.Vocabulary, err error) {
	err = p.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		vocabulary, _, err = p.Vocabulary(v)
		vocabulary.Items = p.itemVocabulary(v)
		return err
	})
	vocabulary.Published = false
	return vocabulary, err
}

// Baseline returns the authority's baseline in force, nil when there is none.
func (p *Member) Baseline(ctx context.Context) (base *policy.Baseline, err error) {
	err = p.Ledger.Read(ctx, func(v *ledger.View) error {
		vocabulary, err := p.Reader.Vocabulary(v)
		base = vocabulary.Baseline
		return err
	})
	return base, err
}

// Law returns what the law sets, by the baseline in force.
func (p *Member) Law(ctx context.Context) (profile.Profile, error) {
	base, err := p.Baseline(ctx)
	if err != nil || base == nil {
		return profile.Profile{}, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.DenyUndetermined, Op: "broker.Law",
			Msg:  "cannot read the sharing authority's baseline and its legal profile",
			Hint: "run xinqiao doctor on this node", Err: err}
	}
	return base.Law, nil
}

// Item returns an item of a holder's catalogue, or the zero item.
func (p *Member) Item(ctx context.Context, holder exchange.Dept, name exchange.Item) (exchange.CatalogueItem, error) {
	var item exchange.CatalogueItem
	err := p.Ledger.Read(ctx, func(v *ledger.View) error {
		item, _ = p.Reader.Holdings(v, holder).Item(name)
		return nil
	})
	return item, LedgerError("broker.Catalogue", err)
}
