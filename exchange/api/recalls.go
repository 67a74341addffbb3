package api

import (
	"context"
	"net/http"

	"xinqiao/exchange"
)

// Recalls is the recalls that this department has made or is affected by.
type Recalls interface {
	List(ctx context.Context) (exchange.RecallList, error)
	Get(ctx context.Context, id string, p exchange.Page) (exchange.RecallDetail, error)
	Confirm(ctx context.Context, by, id string) (exchange.Recall, error)
}

func recallRoutes() []route {
	return []route{
		{"GET", "/api/v1/recalls", ScopeCorrection, false, withRecalls((*server).recalls)},
		{"GET", "/api/v1/recalls/{id}", ScopeCorrection, true, withRecalls((*server).recall)},
		{"POST", "/api/v1/recalls/{id}/confirmation", ScopeCorrection, false, withRecalls((*server).confirmRecall)},
	}
}

func withRecalls(
	handle func(*server, *http.Request, System) (any, error),
) func(*server, http.ResponseWriter, *http.Request, System) error {
	return func(s *server, w http.ResponseWriter, r *http.Request, sys System) error {
		if s.cfg.Recalls == nil || sys.Unit != "" {
			return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
				Msg: "recalls are not available to this system"}
		}
		result, err := handle(s, r, sys)
		if err != nil {
			return err
		}
		return reply(w, http.StatusOK, result)
	}
}

func (s *server) recalls(r *http.Request, _ System) (any, error) {
	return s.cfg.Recalls.List(r.Context())
}

func (s *server) recall(r *http.Request, sys System) (any, error) {
	id, err := pathID(r)
	if err != nil {
		return nil, err
	}
	var d exchange.RecallDetail
	_, next, err := paged(s, r, sys, func(p exchange.Page) (_ []exchange.RecalledExchange, _ string, err error) {
		d, err = s.cfg.Recalls.Get(r.Context(), id, p)
		return nil, d.Next, err
	})
	d.Next = next
	return d, err
}

func (s *server) confirmRecall(r *http.Request, sys System) (any, error) {
	id, err := pathID(r)
	if err != nil {
		return nil, err
	}
	return s.cfg.Recalls.Confirm(r.Context(), sys.Name, id)
}
