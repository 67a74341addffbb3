package api

import (
	"context"
	"fmt"
	"net/http"

	"xinqiao/exchange"
)

// Watches keeps a system's standing requests, and takes the holder's reports of changes.
type Watches interface {
	Create(ctx context.Context, system, key string, q exchange.Question) (exchange.Watch, error)
	Get(ctx context.Context, system, id string) (exchange.Watch, error)
	List(ctx context.Context, system string, p exchange.Page) (list []exchange.Watch, next string, err error)
	Cancel(ctx context.Context, system, id string) (exchange.Watch, error)
	Report(ctx context.Context, system, key string, c exchange.ChangeReport) error
}

// WatchPage is a page of watches.
type WatchPage struct {
	Watches []exchange.Watch `json:"watches"`
	Next    string           `json:"next,omitempty"`
}

// ChangeReport is the body of POST /api/v1/changes.
type ChangeReport struct {
	Item    exchange.Item    `json:"item"`
	Subject Subject          `json:"subject"`
	Fields  []exchange.Field `json:"fields"`
}

func watchRoutes() []route {
	return []route{
		{"POST", "/api/v1/watches", ScopeExchange, false, (*server).createWatch},
		{"GET", "/api/v1/watches", ScopeExchange, true, (*server).listWatches},
		{"GET", "/api/v1/watches/{id}", ScopeExchange, false, oneWatch(Watches.Get)},
		{"DELETE", "/api/v1/watches/{id}", ScopeExchange, false, oneWatch(Watches.Cancel)},
		{"POST", "/api/v1/changes", ScopeChange, false, (*server).reportChange},
	}
}

func (s *server) createWatch(w http.ResponseWriter, r *http.Request, sys System) error {
	key, err := idempotencyKey(r)
	if err != nil {
		return err
	}
	var in Question
	if err := s.body(w, r, &in); err != nil {
		return err
	}
	q := in.noun()
	q.Unit = sys.Unit
	if err := q.Check(s.cfg.PopulationOf(q.Subject)); err != nil {
		return err
	}
	watch, err := s.cfg.Events.Watches().Create(r.Context(), sys.Name, key, q)
	if err != nil {
		return err
	}
	w.Header().Set("Location", "/api/v1/watches/"+watch.ID)
	return reply(w, http.StatusCreated, watch)
}

func (s *server) listWatches(w http.ResponseWriter, r *http.Request, sys System) error {
	list, next, err := paged(s, r, sys, func(p exchange.Page) ([]exchange.Watch, string, error) {
		return s.cfg.Events.Watches().List(r.Context(), sys.Name, p)
	})
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, WatchPage{list, next})
}

// oneWatch returns the handler that applies do to the watch in the path.
func oneWatch(do func(Watches, context.Context, string, string) (exchange.Watch, error)) func(
	*server, http.ResponseWriter, *http.Request, System) error {
	return func(s *server, w http.ResponseWriter, r *http.Request, sys System) error {
		id, err := pathID(r)
		if err != nil {
			return err
		}
		watch, err := do(s.cfg.Events.Watches(), r.Context(), sys.Name, id)
		if err != nil {
			return err
		}
		return reply(w, http.StatusOK, watch)
	}
}

func (s *server) reportChange(w http.ResponseWriter, r *http.Request, sys System) error {
	key, err := idempotencyKey(r)
	if err != nil {
		return err
	}
	var in ChangeReport
	if err := s.body(w, r, &in); err != nil {
		return err
	}
	c := exchange.ChangeReport{Item: in.Item, Subject: exchange.Subject(in.Subject), Fields: in.Fields}
	if !c.Item.Valid() {
		return bad("/item", `item does not have the form "class/name"`)
	}
	if err := c.Subject.Check(s.cfg.PopulationOf(c.Subject)); err != nil {
		err.Pointer = "/subject/id"
		return err
	}
	if len(c.Fields) == 0 {
		return bad("/fields", "fields must name each field that has changed")
	}
	for i, f := range c.Fields {
		if !f.Valid() {
			return bad(fmt.Sprintf("/fields/%d", i), "not the name of a field")
		}
	}
	if err := s.cfg.Events.Watches().Report(r.Context(), sys.Name, key, c); err != nil {
		return err
	}
	return reply(w, http.StatusOK, struct{}{})
}
