package server

import (
	"net/http"
	"strings"

	"xinqiao/exchange"
)

// A handler serves an authenticated request. If it returns an error, it has written nothing.
type handler = func(*server, http.ResponseWriter, *http.Request, System) error

// call is an authenticated request to a JSON route.
type call struct {
	*http.Request
	w   http.ResponseWriter
	sys System
	id  string // the path's {id}, if it has one
}

// created is a result that is sent with status 201.
type created struct {
	location string
	body     any
}

// jsonRoute checks the path's {id}, and sends the result of do as JSON unless it fails.
func jsonRoute(do func(*server, call) (any, error)) handler {
	return func(s *server, w http.ResponseWriter, r *http.Request, sys System) error {
		id, err := pathID(r)
		if err != nil && strings.Contains(r.Pattern, "{id}") {
			return err
		}
		result, err := do(s, call{r, w, sys, id})
		if err != nil {
			return err
		}
		if c, ok := result.(created); ok {
			w.Header().Set("Location", c.location)
			return reply(w, http.StatusCreated, c.body)
		}
		return reply(w, http.StatusOK, result)
	}
}

// withBody is jsonRoute for a request with a JSON body.
func withBody[In any](do func(*server, call, In) (any, error)) handler {
	return jsonRoute(func(s *server, r call) (any, error) {
		var in In
		if err := s.body(r.w, r.Request, &in); err != nil {
			return nil, err
		}
		return do(s, r, in)
	})
}

// withKey is withBody for a request that also needs an idempotency key.
func withKey[In any](do func(s *server, r call, key string, in In) (any, error)) handler {
	return func(s *server, w http.ResponseWriter, r *http.Request, sys System) error {
		key, err := idempotencyKey(r)
		if err != nil {
			return err
		}
		return withBody(func(s *server, r call, in In) (any, error) { return do(s, r, key, in) })(s, w, r, sys)
	}
}

// A guard decides whether a system may use a route, before the request is read.
type guard func(*server, System) error

func guarded(allow guard, routes []route) []route {
	for i, rt := range routes {
		routes[i].handle = func(s *server, w http.ResponseWriter, r *http.Request, sys System) error {
			if err := allow(s, sys); err != nil {
				return err
			}
			return rt.handle(s, w, r, sys)
		}
	}
	return routes
}

// optional makes routes respond with 404 and msg unless their backend is available.
func optional(msg string, available func(*Config, System) bool, routes []route) []route {
	return guarded(func(s *server, sys System) error {
		if available(&s.cfg, sys) {
			return nil
		}
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: msg}
	}, routes)
}
