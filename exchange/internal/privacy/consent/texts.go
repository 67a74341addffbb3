package consent

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// Notice returns what to show a person who is to consent, in one of the two languages, and how
// their consent refers to it. It is the newest version of that name. Who has refused lately is
// not asked again.
func (m *Manager) Notice(ctx context.Context, system string, c exchange.Covered, name, lang string) (n exchange.Notice, text string, err error) {
	if err := m.mayAsk(ctx, system, c); err != nil {
		return n, "", err
	}
	if err := m.checkNotMoved(ctx, "broker.Notice", c); err != nil {
		return n, "", err
	}
	s, err := m.cfg.Notices.Renderer(ctx)
	if err != nil {
		return n, "", err
	}
	newest := s.Newest(name)
	if newest == nil {
		return n, "", &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Notice", Pointer: "/template",
			Msg:  "this node has no notice template of that name",
			Hint: "omit the name for the built-in template, or see notices in node.yaml"}
	}
	r := authority.Record{Provider: c.Provider, Grantee: m.member.Self, Matter: c.Matter, Purposes: c.Purposes, Views: c.Views,
		NotBefore: m.member.Clock().Unix(), NotAfter: c.NotAfter.Unix(), Params: c.Params}
	r.Use = authority.UseOf(c)
	if err := m.checkParams(ctx, "broker.Notice", c); err != nil {
		return n, "", err
	}
	if err := errors.Join(m.catalogued(ctx, r), m.notTooMany(ctx, r, c.MaxReads)); err != nil {
		return n, "", err
	}
	retain, err := m.keptFor(ctx, r)
	if err != nil {
		return n, "", err
	}
	n, text = s.Consent(newest, r, c, retain, lang)
	return n, text, nil
}

// catalogued refuses to ask a person about what the provider's catalogue does not have: it is misspelt,
// and a consent to it opens nothing.
func (m *Manager) catalogued(ctx context.Context, r authority.Record) error {
	return m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		held := m.member.Reader.Holdings(v, r.Provider)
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
func (m *Manager) notTooMany(ctx context.Context, r authority.Record, reads uint32) error {
	return m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		vocabulary, err := m.member.Reader.Vocabulary(v)
		if err != nil {
			return nil // nothing is known of any rule, and the provider decides
		}
		most := map[exchange.Item]uint32{}
		for _, rule := range m.rulesUnder(v, vocabulary, r) {
			allowed := rule.Limits.PerCase
			if allowed == 0 {
				allowed = math.MaxUint32
			}
			most[rule.Item] = max(most[rule.Item], allowed)
		}
		for item, allowed := range most {
			if reads > allowed {
				return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Notice", Pointer: "/maxReads",
					Msg:  fmt.Sprintf("%s allows only %d reads of %s per case", r.Provider, allowed, item),
					Hint: "reduce the consent's number of reads"}
			}
		}
		return nil
	})
}

// PrintedReceipt returns what a person takes home who has given or withdrawn a consent at a
// window of this department, in Chinese and in English: who gets what, why and until when,
// how to withdraw, and the ledger's receipt. It names nobody.
func (m *Manager) PrintedReceipt(ctx context.Context, id string) (string, error) {
	info, err := m.ledgerStatus(ctx, id)
	if err != nil {
		return "", err
	}
	r, known, err := m.Record(ctx, id)
	if err != nil {
		return "", err
	}
	if !known || r.Basis != exchange.BasisConsent {
		return "", &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.PrintedReceipt",
			Msg:  "this department has registered no such consent",
			Hint: "only the registering department prints a receipt, and only for a consent"}
	}
	unit, err := m.unitOf(id)
	if err != nil {
		return "", err
	}
	s, err := m.cfg.Notices.Renderer(ctx)
	if err != nil {
		return "", err
	}
	retain, err := m.keptFor(ctx, r)
	if err != nil {
		return "", err
	}
	return s.Receipt(r, info, unit, retain), nil
}

// keptFor returns the longest time for which the provider's rules let the grantee keep what it
// gets under the record, as an ISO 8601 duration; "" where no rule opens anything.
func (m *Manager) keptFor(ctx context.Context, r authority.Record) (retain string, err error) {
	err = m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		vocabulary, err := m.member.Reader.Vocabulary(v)
		if err != nil {
			return nil // a person gets a receipt all the same
		}
		now := m.member.Clock()
		for _, rule := range m.rulesUnder(v, vocabulary, r) {
			if slices.ContainsFunc(rule.Purposes, func(p exchange.Purpose) bool { return slices.Contains(r.Purposes, p) }) &&
				local.AddPeriod(now, rule.Retain).After(local.AddPeriod(now, retain)) {
				retain = rule.Retain
			}
		}
		return nil
	})
	return retain, err
}
