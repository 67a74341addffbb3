package api

import (
	"context"

	"xinqiao/exchange"
)

// CourtOrders registers the orders of a court or an arbitration body.
type CourtOrders interface {
	CourtOrderToSign(ctx context.Context, f exchange.CourtOrderForm) ([]byte, error)
	RegisterCourtOrder(ctx context.Context, system, key string,
		f exchange.CourtOrderForm) (exchange.AuthorityInfo, error)
}

// CourtOrder is exchange.CourtOrderForm in JSON.
type CourtOrder struct {
	Covered
	Number     string                      `json:"number"`
	Document   string                      `json:"document"`
	Signatures []exchange.OfficerSignature `json:"signatures,omitempty"`
}

// OfficersStatement is what two officers sign.
type OfficersStatement struct {
	Message []byte `json:"message"` // the bytes themselves, domain included
}

func courtOrderRoutes() []route {
	available := func(c *Config, sys System) bool { return c.CourtOrders != nil && sys.Unit == "" }
	return optional("court orders are not available to this system", available, []route{
		{"POST", "/api/v1/court-orders", ScopeDuty, false, withKey((*server).courtOrder)},
		{"POST", "/api/v1/court-orders/statement", ScopeDuty, false, withBody((*server).courtOrderToSign)},
	})
}

func (s *server) courtOrder(r call, key string, in CourtOrder) (any, error) {
	if err := in.check(s.cfg.PopulationOf); err != nil {
		return nil, err
	}
	return newAuthority(s.cfg.CourtOrders.RegisterCourtOrder(r.Context(), r.sys.Name, key, in.noun()))
}

func (s *server) courtOrderToSign(r call, in CourtOrder) (any, error) {
	if err := in.check(s.cfg.PopulationOf); err != nil {
		return nil, err
	}
	message, err := s.cfg.CourtOrders.CourtOrderToSign(r.Context(), in.noun())
	return OfficersStatement{message}, err
}

func (o CourtOrder) noun() exchange.CourtOrderForm {
	return exchange.CourtOrderForm{Covered: o.Noun(), Number: o.Number, Document: o.Document, Signatures: o.Signatures}
}
