package holdings

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/glossary"
)

// Deposits lists the person's deposits at their keepers.
func (s *Service) Deposits(ctx context.Context, who citizen.Login) (citizen.DepositList, error) {
	g, err := glossary.Read(ctx, s.cfg.Member)
	if err != nil {
		return citizen.DepositList{}, err
	}
	list := []citizen.Deposit{}
	replies, err := s.cfg.Network.CallAll(ctx, who, opDeposits, nil)
	silent := merge(replies, func(keeper exchange.Dept, d citizen.Deposit) {
		d.Keeper, d.ItemTitle = keeper, g.Title(keeper, d.Item)
		list = append(list, d)
	})
	slices.SortStableFunc(list, func(a, b citizen.Deposit) int { return b.DepositedAt.Compare(a.DepositedAt) })
	all := citizen.DepositList{Deposits: list, Silent: silent}
	s.addHolds(ctx, &all, replies)
	return all, err
}

// addHolds names the keepers whose restore may have lost deposits. A keeper that fails to say counts as silent.
func (s *Service) addHolds(ctx context.Context, list *citizen.DepositList, replies []citizen.Reply) {
	for _, reply := range replies {
		keeper := reply.Department
		if slices.Contains(list.Silent, keeper) {
			continue
		}
		var onHold bool
		raw, err := s.cfg.Network.Send(ctx, keeper, opOnHold, nil)
		if err != nil || json.Unmarshal(raw, &onHold) != nil {
			list.Silent = append(list.Silent, keeper)
		} else if onHold {
			list.OnHold = append(list.OnHold, keeper)
		}
	}
}

func (s *Service) ownHolds(ctx context.Context, _ exchange.Dept, _ []byte) ([]byte, error) {
	items, err := s.cfg.Deposits.OnHold(ctx)
	return strconv.AppendBool(nil, len(items) > 0), err
}

func (s *Service) ownDeposits(ctx context.Context, who citizen.Login, _ string) (list []citizen.Deposit, err error) {
	kept, err := s.cfg.Deposits.OfPerson(ctx, who.Subject)
	for _, d := range kept[:min(len(kept), citizen.MaxRecords)] {
		list = append(list, citizen.Deposit{ID: d.ID, Item: d.Item, State: d.State, Provenance: d.Provenance,
			DepositedAt: d.DepositedAt, KeepUntil: d.KeepUntil})
	}
	return list, err
}
