package server

import (
	"context"

	"xinqiao/exchange"
)

// Recalls is the recalls that this department has made or is affected by.
type Recalls interface {
	List(ctx context.Context) (exchange.RecallList, error)
	Get(ctx context.Context, id string, p exchange.Page) (exchange.RecallDetail, error)
	Confirm(ctx context.Context, by, id string) (exchange.Recall, error)
}

func recallRoutes() []route {
	available := func(c *Config, sys System) bool { return c.Recalls != nil && sys.Unit == "" }
	return optional("recalls are not available to this system", available, []route{
		{"GET", "/api/v1/recalls", ScopeCorrection, false, jsonRoute((*server).recalls)},
		{"GET", "/api/v1/recalls/{id}", ScopeCorrection, true, jsonRoute((*server).recall)},
		{"POST", "/api/v1/recalls/{id}/confirmation", ScopeCorrection, false, jsonRoute((*server).confirmRecall)},
	})
}

func (s *server) recalls(r call) (any, error) { return s.cfg.Recalls.List(r.Context()) }

func (s *server) recall(r call) (any, error) {
	var d exchange.RecallDetail
	_, next, err := paged(s, r, func(p exchange.Page) (_ []exchange.RecalledExchange, _ string, err error) {
		d, err = s.cfg.Recalls.Get(r.Context(), r.id, p)
		return nil, d.Next, err
	})
	d.Next = next
	return d, err
}

func (s *server) confirmRecall(r call) (any, error) {
	return s.cfg.Recalls.Confirm(r.Context(), r.sys.Name, r.id)
}
