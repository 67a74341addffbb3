package holdings

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/glossary"
)

// Deposits lists the person's deposits at their keepers.
func (s *Service) Deposits(ctx context.Context, who citizen.Login) (citizen.DepositList, error) {
	g, err := glossary.Read(ctx, s.cfg.Party)
	if err != nil {
		return citizen.DepositList{}, err
	}
	list := []citizen.Deposit{}
	silent, err := collect(ctx, s.cfg.Network, who, opDeposits, func(keeper exchange.Dept, d citizen.Deposit) {
		d.Keeper, d.ItemTitle = keeper, g.Title(keeper, d.Item)
		list = append(list, d)
	})
	slices.SortStableFunc(list, func(a, b citizen.Deposit) int { return b.DepositedAt.Compare(a.DepositedAt) })
	return citizen.DepositList{Deposits: list, Silent: silent}, err
}

func (s *Service) ownDeposits(ctx context.Context, who citizen.Login, _ string) (list []citizen.Deposit, err error) {
	kept, err := s.cfg.Deposits.OfPerson(ctx, who.Subject)
	for _, d := range kept[:min(len(kept), citizen.MaxRecords)] {
		list = append(list, citizen.Deposit{ID: d.ID, Item: d.Item, State: d.State, Provenance: d.Provenance,
			DepositedAt: d.DepositedAt, KeepUntil: d.KeepUntil})
	}
	return list, err
}
