package server

import (
	"context"
	"net/http"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/policy/matter"
)

// Matters looks up published matter definitions.
type Matters interface {
	// Definitions lists those in force, by matter and lead.
	Definitions(ctx context.Context) ([]matter.Definition, error)
	Definition(ctx context.Context, m exchange.Matter) (matter.Definition, error)
	DefinitionAt(ctx context.Context, m exchange.Matter, lead exchange.Dept, version uint32) (matter.Definition, error)
}

func matterRoutes() []route {
	available := func(c *Config, _ System) bool { return c.Matters != nil }
	return optional("this node has no matters", available, []route{
		{"GET", "/api/v1/matters", ScopeCatalogue, true, (*server).listMatters},
		{"GET", "/api/v1/matters/{code}", ScopeCatalogue, true, (*server).showMatter},
	})
}

func matterKey(d matter.Definition) string { return string(d.Matter) + " " + string(d.Lead) }

func (s *server) listMatters(w http.ResponseWriter, r *http.Request, sys System) error {
	q, err := query(r, "", "cursor", "limit")
	if err != nil {
		return err
	}
	limit, err := limitOf(q.Get("limit"))
	if err != nil {
		return err
	}
	l := s.listing(sys, "matters", "")
	after, err := l.place(q.Get("cursor"))
	if err != nil {
		return err
	}
	all, err := s.cfg.Matters.Definitions(r.Context())
	if err != nil {
		return err
	}
	page := api.MatterPage{Matters: []matter.Definition{}}
	if from := slices.IndexFunc(all, func(d matter.Definition) bool { return matterKey(d) > after }); from >= 0 {
		page.Matters = all[from:]
	}
	if len(page.Matters) > limit {
		page.Matters = page.Matters[:limit]
		page.Next = l.cursor(matterKey(page.Matters[limit-1]))
	}
	return s.keepableJSON(w, r, page)
}

func (s *server) showMatter(w http.ResponseWriter, r *http.Request, _ System) error {
	code := exchange.Matter(r.PathValue("code"))
	if !code.Valid() {
		return invalid(exchange.CodeField, "", "the matter in the address is not a code of 6 to 31 digits")
	}
	q, err := query(r, "", "version")
	if err != nil {
		return err
	}
	version, err := strconv.ParseUint(q.Get("version"), 10, 32)
	if q.Has("version") && err != nil {
		return invalid(exchange.CodeField, "/version", "version is not a number")
	}
	d, err := s.cfg.Matters.Definition(r.Context(), code)
	if err == nil && q.Has("version") {
		d, err = s.cfg.Matters.DefinitionAt(r.Context(), code, d.Lead, uint32(version))
	}
	if err != nil {
		return err
	}
	return s.keepableJSON(w, r, d)
}
