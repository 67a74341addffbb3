package party

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// PopulationOf returns the population by which a subject is checked. For a credit code that a catalogue lists as
// issued with a wrong check character, that is the one that accepts such codes.
func (p *Party) PopulationOf(s exchange.Subject) exchange.Population {
	if s.Kind != exchange.Organisation || s.Check(p.Population) == nil {
		return p.Population
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	items, _ := p.Catalogue(ctx) // without it, the subject is refused
	if slices.ContainsFunc(items, func(c exchange.CatalogueItem) bool { return slices.Contains(c.IssuedCodes, s.ID) }) {
		return exchange.Synthetic
	}
	return p.Population
}

// CheckSubject checks a subject that other nodes will read. Older nodes cannot decode one with a document.
func (p *Party) CheckSubject(s exchange.Subject) *exchange.Error {
	if err := s.Check(p.PopulationOf(s)); err != nil {
		return err
	}
	if s.Document != "" && !p.Ledger.Enabled(ledger.FeatureDocuments) {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeSubject, Pointer: "/subject/document",
			Msg:  "this exchange does not accept other documents than citizen numbers yet",
			Hint: "the sharing authority enables the feature documents once all nodes are upgraded"}
	}
	return nil
}

// CheckRequested is CheckSubject for the subject of a request or a legal basis, which may be a roll or this
// department's area.
func (p *Party) CheckRequested(ctx context.Context, s exchange.Subject) *exchange.Error {
	if !s.Kind.IsGroup() {
		return p.CheckSubject(s)
	}
	if err := s.CheckAskable(p.Population); err != nil {
		return err
	}
	if s.Kind == exchange.Roll {
		return p.CheckMatches()
	}
	if !p.Ledger.Enabled(ledger.FeatureDeliveries) {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeSubject, Pointer: "/subject/kind",
			Msg:  "this exchange does not deliver tables yet",
			Hint: "the sharing authority enables the feature deliveries once all nodes are upgraded"}
	}
	self, err := p.Member(ctx, p.Self)
	if err != nil {
		return exchange.AsError(LedgerError("party.CheckRequested", err))
	}
	if own := self.Area(); s.ID != own {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeSubject, Pointer: "/subject/id",
			Msg:  "a department can request tables only for its own area, which is " + own,
			Hint: "use the division code in this department's unified social credit code"}
	}
	return nil
}

// CheckMatches fails until rolls can be matched. A roll is indexed like a table, and so needs those features too.
func (p *Party) CheckMatches() *exchange.Error {
	for _, f := range []ledger.Feature{ledger.FeatureMatches, ledger.FeatureDeliveries, ledger.FeatureTableIndexes} {
		if !p.Ledger.Enabled(f) {
			return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeSubject,
				Msg:  "this exchange does not match rolls yet",
				Hint: "the sharing authority enables the feature " + string(f) + " once all nodes are upgraded"}
		}
	}
	return nil
}

// RequireFeature refuses something that older nodes cannot read, until its feature is enabled.
func (p *Party) RequireFeature(f ledger.Feature, what string) error {
	if p.Ledger.Enabled(f) {
		return nil
	}
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField,
		Msg:  "this exchange does not accept " + what + " yet",
		Hint: "the sharing authority enables the feature " + string(f) + " once all nodes are upgraded"}
}
