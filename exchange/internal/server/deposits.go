package server

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// Deposits keeps materials that people have handed in.
type Deposits interface {
	// Keep stores a deposit. key is the system's idempotency key.
	Keep(ctx context.Context, system, key string, f exchange.DepositForm) (exchange.Deposit, error)
	// List returns a person's deposits, and audits the read.
	List(ctx context.Context, system string, q exchange.GivenSearch) ([]exchange.Deposit, error)
	Withdraw(ctx context.Context, system, id string) (exchange.Deposit, error)
}

// restorableDeposits are Deposits that can tell what a restore may have lost.
type restorableDeposits interface {
	OnHold(ctx context.Context) ([]exchange.Item, error)
}

func depositRoutes() []route {
	available := func(c *Config, _ System) bool { return c.Deposits != nil }
	return optional("this node keeps no deposits", available, []route{
		{"POST", "/api/v1/deposits", ScopeLicence, false, withKey((*server).keepDeposit)},
		{"POST", "/api/v1/deposits/search", ScopeLicence, false, withBody((*server).listDeposits)},
		{"DELETE", "/api/v1/deposits/{id}", ScopeLicence, false, jsonRoute((*server).withdrawDeposit)},
	})
}

func (s *server) keepDeposit(r call, key string, f exchange.DepositForm) (any, error) {
	if err := r.sys.admits(f.Consent.Channel); err != nil {
		return nil, err
	}
	return s.cfg.Deposits.Keep(r.Context(), r.sys.Name, key, f)
}

func (s *server) listDeposits(r call, in api.GivenSearch) (any, error) {
	q, err := s.personSearch(in, r.sys)
	if err != nil {
		return nil, err
	}
	var out api.DepositList
	if restorable, ok := s.cfg.Deposits.(restorableDeposits); ok {
		if out.OnHold, err = restorable.OnHold(r.Context()); err != nil {
			return nil, err
		}
	}
	out.Deposits, err = s.cfg.Deposits.List(r.Context(), r.sys.Name, q)
	return out, err
}

func (s *server) withdrawDeposit(r call) (any, error) {
	return s.cfg.Deposits.Withdraw(r.Context(), r.sys.Name, r.id)
}
