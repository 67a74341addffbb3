package accesslist

import (
	"context"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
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

// addUnreturned names the removed departments whose accesses a restored member lacks. A member that fails to say counts
// as silent. An awaited member needs no such mention: it either states its own accesses, or is silent too.
func (s *Service) addUnreturned(ctx context.Context, list *citizen.AccessList, g gathered) error {
	removed, err := s.removedMembers(ctx)
	if err != nil || len(removed) == 0 {
		return err
	}
	var named []exchange.Dept
	for _, statement := range g.statements {
		var own []exchange.Dept
		raw, err := s.cfg.Network.Send(ctx, statement.Dept, opUnreturned, nil)
		if err != nil || canon.Unmarshal(raw, &own) != nil {
			list.Silent = append(list.Silent, statement.Dept)
			continue
		}
		named = append(named, own...)
	}
	for _, dept := range removed {
		if slices.Contains(named, dept) {
			list.Unreturned = append(list.Unreturned, dept)
			list.UnreturnedNames = append(list.UnreturnedNames, g.glossary.Departments.Of(string(dept)))
		}
	}
	return nil
}

func (s *Service) removedMembers(ctx context.Context) (removed []exchange.Dept, err error) {
	err = s.member.Ledger.Read(ctx, func(v *ledger.View) error {
		removed = nil
		for _, m := range v.All(ledger.FactMember) {
			if !m.Active {
				removed = append(removed, exchange.Dept(m.Key))
			}
		}
		return nil
	})
	return removed, err
}
