package server

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// CourtOrders registers the orders of a court or an arbitration body.
type CourtOrders interface {
	CourtOrderToSign(ctx context.Context, f exchange.CourtOrderForm) ([]byte, error)
	RegisterCourtOrder(ctx context.Context, system, key string,
		f exchange.CourtOrderForm) (exchange.AuthorityInfo, error)
}

func courtOrderRoutes() []route {
	available := func(c *Config, sys System) bool { return c.CourtOrders != nil && sys.Unit == "" }
	return optional("court orders are not available to this system", available, []route{
		{"POST", "/api/v1/court-orders", ScopeDuty, false, withKey((*server).courtOrder)},
		{"POST", "/api/v1/court-orders/statement", ScopeDuty, false, withBody((*server).courtOrderToSign)},
	})
}

func (s *server) courtOrder(r call, key string, in api.CourtOrder) (any, error) {
	if err := checkCovered(&in.Covered, s.cfg.PopulationOf); err != nil {
		return nil, err
	}
	return newAuthority(s.cfg.CourtOrders.RegisterCourtOrder(r.Context(), r.sys.Name, key, in.Domain()))
}

func (s *server) courtOrderToSign(r call, in api.CourtOrder) (any, error) {
	if err := checkCovered(&in.Covered, s.cfg.PopulationOf); err != nil {
		return nil, err
	}
	message, err := s.cfg.CourtOrders.CourtOrderToSign(r.Context(), in.Domain())
	return api.OfficersStatement{Message: message}, err
}
