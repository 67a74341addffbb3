package approval

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/signing"
)

// addNames gives the change's payload, if it has one, the names that the signer page shows beside its codes.
func (s *Service) addNames(ctx context.Context, c *Change, snapshot governance.Snapshot) error {
	if c.Payload.Body == nil {
		return nil
	}
	var book governance.RuleBook
	if err := book.LoadBaseline(s.cfg.Self, snapshot); err != nil {
		return err
	}
	published, err := s.cfg.Catalogue(ctx)
	if err != nil {
		return err
	}
	book.Vocabulary.Items = slices.Concat(published, c.Vocabulary.Items) // a rule may be about a draft
	before, err := s.staffBefore(*c)
	if err != nil {
		return err
	}
	c.Names = map[exchange.Operator]string{}
	for _, p := range c.Roster.Removed {
		c.Names[p.ID] = before[p.ID].Name
	}
	if c.edit != nil {
		maps.Copy(c.Names, c.edit.Names)
	}
	glossary := signing.Glossary{Vocabulary: book.Vocabulary, Materials: book.Baseline.Materials,
		Operator: func(id exchange.Operator) string { return cmp.Or(c.Names[id], s.cfg.OperatorName(id)) }}
	c.Payload.Names = glossary.Names(c.Payload)
	return nil
}
