package server

import (
	"context"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// Watches keeps a system's standing requests, and takes the holder's reports of changes.
type Watches interface {
	Create(ctx context.Context, system, key string, q exchange.Question) (exchange.Watch, error)
	Get(ctx context.Context, system, id string) (exchange.Watch, error)
	List(ctx context.Context, system string, p exchange.Page) (list []exchange.Watch, next string, err error)
	Cancel(ctx context.Context, system, id string) (exchange.Watch, error)
	Report(ctx context.Context, system, key string, c exchange.ChangeReport) error
}

func watchRoutes() []route {
	return []route{
		{"POST", "/api/v1/watches", ScopeExchange, false, withKey((*server).createWatch)},
		{"GET", "/api/v1/watches", ScopeExchange, true, jsonRoute((*server).listWatches)},
		{"GET", "/api/v1/watches/{id}", ScopeExchange, false, jsonRoute((*server).showWatch)},
		{"DELETE", "/api/v1/watches/{id}", ScopeExchange, false, jsonRoute((*server).cancelWatch)},
		{"POST", "/api/v1/changes", ScopeChange, false, withKey((*server).reportChange)},
	}
}

func (s *server) createWatch(r call, key string, in api.Question) (any, error) {
	q := in.Domain()
	q.Unit = r.sys.Unit
	if err := q.Check(s.cfg.PopulationOf(q.Subject)); err != nil {
		return nil, err
	}
	if err := s.checkRequest(q); err != nil {
		return nil, err
	}
	watch, err := s.cfg.Events.Watches().Create(r.Context(), r.sys.Name, key, q)
	return created{"/api/v1/watches/" + watch.ID, watch}, err
}

func (s *server) listWatches(r call) (any, error) {
	list, next, err := paged(s, r, func(p exchange.Page) ([]exchange.Watch, string, error) {
		return s.cfg.Events.Watches().List(r.Context(), r.sys.Name, p)
	})
	return api.WatchPage{Watches: list, Next: next}, err
}

func (s *server) showWatch(r call) (any, error) {
	return s.cfg.Events.Watches().Get(r.Context(), r.sys.Name, r.id)
}

func (s *server) cancelWatch(r call) (any, error) {
	return s.cfg.Events.Watches().Cancel(r.Context(), r.sys.Name, r.id)
}

func (s *server) reportChange(r call, key string, c exchange.ChangeReport) (any, error) {
	if !c.Item.Valid() {
		return nil, bad("/item", `item does not have the form "class/name"`)
	}
	if err := c.Subject.Check(s.cfg.PopulationOf(c.Subject)); err != nil {
		err.Pointer = "/subject/id"
		return nil, err
	}
	if len(c.Fields) == 0 {
		return nil, bad("/fields", "fields must name each field that has changed")
	}
	for i, f := range c.Fields {
		if !f.Valid() {
			return nil, bad(fmt.Sprintf("/fields/%d", i), "not the name of a field")
		}
	}
	return struct{}{}, s.cfg.Events.Watches().Report(r.Context(), r.sys.Name, key, c)
}
