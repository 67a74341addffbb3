package server

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// Oversight reads the department's misuse flags and reviews, and audits each read under the system's name.
// Lists are newest first, and come with the cursor of the next page.
type Oversight interface {
	Flags(ctx context.Context, system string, q exchange.FlagQuery) (list []exchange.Flag, next string, err error)
	Flag(ctx context.Context, system, id string) (exchange.Flag, error)
	Reviews(ctx context.Context, system string, q exchange.ReviewQuery) (list []exchange.Review, next string, err error)
	Review(ctx context.Context, system, id string) (exchange.Review, error)
}

func oversightRoutes() []route {
	return guarded((*server).mayOversee, []route{
		{"GET", "/api/v1/flags", ScopeLedger, true, jsonRoute((*server).flags)},
		{"GET", "/api/v1/flags/{id}", ScopeLedger, false, jsonRoute((*server).flag)},
		{"GET", "/api/v1/reviews", ScopeLedger, true, jsonRoute((*server).reviews)},
		{"GET", "/api/v1/reviews/{id}", ScopeLedger, false, jsonRoute((*server).review)},
	})
}

// pollOverlap sets AsOf back, to cover a change that has its time but is still being written.
const pollOverlap = 5 * time.Second

func (s *server) asOf() time.Time { return s.cfg.Clock().Add(-pollOverlap).Truncate(time.Second).UTC() }

// mayOversee refuses a unit's system: flags and reviews are about its people, and span units.
func (s *server) mayOversee(sys System) error {
	switch {
	case s.cfg.Oversight == nil:
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "this node keeps no flags or reviews"}
	case sys.Unit != "":
		return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope,
			Msg:  "flags and reviews are not available to a unit's system",
			Hint: "use one of the department's own systems"}
	}
	return nil
}

// changes is the request for a list of flags or reviews.
type changes struct {
	values  url.Values
	since   time.Time
	page    exchange.Page
	listing listing
}

func (s *server) changesOf(r *http.Request, sys System, filters ...string) (c changes, err error) {
	if c.values, err = query(r, "", append(filters, "since", "cursor", "limit")...); err != nil {
		return c, err
	}
	if c.page.Limit, err = limitOf(c.values.Get("limit")); err != nil {
		return c, err
	}
	if v := c.values.Get("since"); v != "" {
		if c.since, err = time.ParseInLocation(time.DateOnly, v, exchange.Zone()); err != nil {
			c.since, err = time.Parse(time.RFC3339, v)
		}
		if err != nil {
			return c, invalid(exchange.CodeField, "/since", "since is not a date as YYYY-MM-DD, or %s", timeFormat)
		}
	}
	c.listing = s.listing(sys, r.URL.Path, c.values.Get("state"), c.values.Get("rule"), c.since.UnixMilli())
	c.page.Cursor, err = c.listing.place(c.values.Get("cursor"))
	return c, err
}

func (s *server) flags(r call) (any, error) {
	c, err := s.changesOf(r.Request, r.sys, "state", "rule")
	if err != nil {
		return nil, err
	}
	q := exchange.FlagQuery{State: exchange.FlagState(c.values.Get("state")), Rule: c.values.Get("rule"),
		Since: c.since, Page: c.page}
	asOf := s.asOf()
	list, next, err := s.cfg.Oversight.Flags(r.Context(), r.sys.Name, q)
	return api.FlagPage{Flags: append([]exchange.Flag{}, list...), Next: c.listing.cursor(next), AsOf: asOf}, err
}

func (s *server) reviews(r call) (any, error) {
	c, err := s.changesOf(r.Request, r.sys, "state")
	if err != nil {
		return nil, err
	}
	q := exchange.ReviewQuery{State: exchange.ReviewState(c.values.Get("state")), Since: c.since, Page: c.page}
	asOf := s.asOf()
	list, next, err := s.cfg.Oversight.Reviews(r.Context(), r.sys.Name, q)
	return api.ReviewPage{Reviews: append([]exchange.Review{}, list...), Next: c.listing.cursor(next), AsOf: asOf}, err
}

func (s *server) flag(r call) (any, error) {
	return s.cfg.Oversight.Flag(r.Context(), r.sys.Name, r.id)
}

func (s *server) review(r call) (any, error) {
	return s.cfg.Oversight.Review(r.Context(), r.sys.Name, r.id)
}
