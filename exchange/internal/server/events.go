package server

import (
	"context"
	"slices"

	"xinqiao/exchange"
)

// Events serves the node's event journal and its watches. Each call shows only what the system may see.
type Events interface {
	// Read returns the events behind a cursor.
	Read(sys System, cursor string, limit int) (exchange.EventPage, error)
	// Changed returns a channel that is closed when the journal next grows.
	Changed() <-chan struct{}
	// OpenStream admits a stream. The returned context ends when the node stops or the system's access changes.
	OpenStream(ctx context.Context, sys System) (stream context.Context, done func(), err error)

	DeadLetters(system string, p exchange.Page) (exchange.DeadLetterPage, error)
	Redeliver(ctx context.Context, system, id string) (int, error)
	Discard(system, id string) (int, error)

	Watches() Watches
}

// ScopeChange lets a holder's system report that a record has changed.
const ScopeChange Scope = "change"

// anyScope marks a route that every authenticated system may call.
const anyScope Scope = "*"

func eventRoutes() []route {
	available := func(c *Config, _ System) bool { return c.Events != nil }
	return optional("this node keeps no events", available, slices.Concat(watchRoutes(), []route{
		{"GET", "/api/v1/events", anyScope, true, jsonRoute((*server).events)},
		{"GET", "/api/v1/events/stream", anyScope, true, (*server).stream},
		{"GET", "/api/v1/events/dead-letters", anyScope, true, jsonRoute((*server).deadLetters)},
		{"DELETE", "/api/v1/events/dead-letters/{id}", anyScope, false, jsonRoute((*server).discard)},
		{"POST", "/api/v1/events/dead-letters/{id}/redelivery", anyScope, false, jsonRoute((*server).redeliver)},
	}))
}

func (s *server) events(r call) (any, error) {
	q, err := query(r.Request, "", "cursor", "limit")
	if err != nil {
		return nil, err
	}
	limit, err := limitOf(q.Get("limit"))
	if err != nil {
		return nil, err
	}
	return s.cfg.Events.Read(r.sys, q.Get("cursor"), limit)
}

func (s *server) deadLetters(r call) (any, error) {
	list, next, err := paged(s, r, func(p exchange.Page) ([]exchange.DeadLetter, string, error) {
		page, err := s.cfg.Events.DeadLetters(r.sys.Name, p)
		return page.DeadLetters, page.Next, err
	})
	return exchange.DeadLetterPage{DeadLetters: list, Next: next}, err
}

func (s *server) redeliver(r call) (any, error) {
	_, err := s.cfg.Events.Redeliver(r.Context(), r.sys.Name, r.id)
	return struct{}{}, err
}

func (s *server) discard(r call) (any, error) {
	_, err := s.cfg.Events.Discard(r.sys.Name, r.id)
	return struct{}{}, err
}
