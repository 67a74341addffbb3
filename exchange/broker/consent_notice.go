package broker

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// Notice returns what to show a person who is to consent, in one of the two languages, and how
// their consent refers to it. It is the newest version of that name. Who has refused lately is
// not asked again.
func (b *Broker) Notice(ctx context.Context, system string, c exchange.Covered, name, lang string) (n exchange.Notice, text string, err error) {
	if err := b.mayAsk(ctx, system, c); err != nil {
		return n, "", err
	}
	s, err := b.notices.Renderer(ctx)
	if err != nil {
		return n, "", err
	}
	newest := s.Newest(name)
	if newest == nil {
		return n, "", &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Notice", Pointer: "/template",
			Msg: "this node has no notice of that name", Hint: "leave the name out for the one that comes with the program, or see notices in node.yaml"}
	}
	r := authority.Record{Provider: c.Provider, Grantee: b.cfg.Self, Matter: c.Matter, Purposes: c.Purposes, Views: c.Views,
		NotBefore: b.cfg.Clock().Unix(), NotAfter: c.NotAfter.Unix()}
	if err := errors.Join(b.catalogued(ctx, r), b.notTooMany(ctx, r, c.MaxReads)); err != nil {
		return n, "", err
	}
	retain, err := b.keptFor(ctx, r)
	if err != nil {
		return n, "", err
	}
	n, text = s.Consent(newest, r, c, retain, lang)
	return n, text, nil
}

// catalogued refuses to ask a person about what the provider's catalogue does not have: it is misspelt,
// and a consent to it opens nothing.
func (b *Broker) catalogued(ctx context.Context, r authority.Record) error {
	return b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		held := b.party.Reader.Holdings(v, r.Provider)
		for i, view := range r.Views {
			item, known := held.Item(view.Item)
			if !known || !slices.ContainsFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Name == view.View.Field }) {
				return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Notice", Pointer: fmt.Sprintf("/views/%d", i),
					Msg: fmt.Sprintf("the catalogue of %s has no field %s of %s", r.Provider, view.View.Field, view.Item), Hint: "see GET /api/v1/catalogue for items and their fields"}
			}
		}
		return nil
	})
}

// notTooMany refuses to ask a person for more reads than the provider's rules allow in a case: each
// question on their consent would be denied, and they would have to come again.
func (b *Broker) notTooMany(ctx context.Context, r authority.Record, reads uint32) error {
	return b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		words, err := b.party.Reader.Words(v)
		if err != nil {
			return nil // nothing is known of any rule, and the provider decides
		}
		most := map[exchange.Item]uint32{}
		for _, rule := range b.rulesUnder(v, words, r) {
			allowed := rule.Limits.PerCase
			if allowed == 0 {
				allowed = math.MaxUint32
			}
			most[rule.Item] = max(most[rule.Item], allowed)
		}
		for item, allowed := range most {
			if reads > allowed {
				return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Notice", Pointer: "/maxReads",
					Msg: fmt.Sprintf("%s allows %d reads of %s in a case, and a consent for more is of no use", r.Provider, allowed, item), Hint: "ask the person for no more than that"}
			}
		}
		return nil
	})
}
