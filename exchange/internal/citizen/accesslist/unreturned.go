package accesslist

import (
	"context"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

const opUnreturned = "accesses-unreturned"

// stateUnreturned names the departments that were removed before they had returned their part to this restored node.
func (s *Service) stateUnreturned(ctx context.Context, _ exchange.Dept, _ []byte) ([]byte, error) {
	missing, err := s.cfg.Index.Missing(ctx)
	if err != nil {
		return nil, err
	}
	return canon.Marshal(missing.Removed)
}

// unreturned lists the removed departments whose accesses a restored member lacks. An awaited member needs no such
// mention: it either states its own accesses, or is named as silent.
func (s *Service) unreturned(ctx context.Context, g gathered) ([]exchange.Dept, error) {
	var removed, named []exchange.Dept
	err := s.party.Ledger.Read(ctx, func(v *ledger.View) error {
		removed = nil
		for _, m := range v.All(ledger.FactMember) {
			if !m.Active {
				removed = append(removed, exchange.Dept(m.Key))
			}
		}
		return nil
	})
	if err != nil || len(removed) == 0 {
		return nil, err
	}
	for _, statement := range g.statements {
		var list []exchange.Dept
		raw, err := s.cfg.Network.Send(ctx, statement.Dept, opUnreturned, nil)
		if err == nil && canon.Unmarshal(raw, &list) == nil {
			named = append(named, list...)
		}
	}
	return slices.DeleteFunc(removed, func(d exchange.Dept) bool { return !slices.Contains(named, d) }), nil
}
