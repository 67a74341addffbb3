package local

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
)

// PopulationOf returns the population by which a subject is checked. For a credit code that a catalogue lists as
// issued with a wrong check character, that is the one that accepts such codes.
func (p *Member) PopulationOf(s exchange.Subject) exchange.Population {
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

// CheckSubject checks a person or an organisation.
func (p *Member) CheckSubject(s exchange.Subject) *exchange.Error { return s.Check(p.PopulationOf(s)) }

// CheckRequested is CheckSubject for the subject of a request or a legal basis, which may be a roll or this
// department's area.
func (p *Member) CheckRequested(ctx context.Context, s exchange.Subject) *exchange.Error {
	if !s.Kind.IsGroup() {
		return p.CheckSubject(s)
	}
	if err := s.CheckAskable(p.Population); err != nil {
		return err
	}
	if s.Kind == exchange.Roll {
		return nil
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
