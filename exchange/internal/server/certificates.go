package server

import (
	"context"
	"net/http"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/lang"
)

// Certificates makes response certificates: HTML files with which this department can prove what it was told. Each
// call is an audited read, and is refused whenever reading the responses would be.
type Certificates interface {
	// OfResponse returns the certificate of a response to system.
	OfResponse(ctx context.Context, system, id string, l lang.Language) ([]byte, error)
	// OfCase returns one certificate, in the caller's language, for this department's materials of an open case.
	OfCase(ctx context.Context, by cases.Caller, id string) ([]byte, error)
}

func certificateRoutes() []route {
	available := func(c *Config, _ System) bool { return c.Certificates != nil }
	ofResponse := func(s *server, r call, l lang.Language) ([]byte, error) {
		if err := s.checkResponse(r.Context(), r.id); err != nil {
			return nil, err
		}
		return s.cfg.Certificates.OfResponse(r.Context(), r.sys.Name, r.id, l)
	}
	ofCase := func(s *server, r call, l lang.Language) ([]byte, error) {
		by := caseCaller(r.Request, r.sys)
		by.Language = l
		return s.cfg.Certificates.OfCase(r.Context(), by, r.id)
	}
	return optional("this node makes no certificates", available, []route{
		{"GET", "/api/v1/exchanges/{id}/certificate", ScopeExchange, true, certificateRoute(ofResponse)},
		{"GET", "/api/v1/cases/{id}/certificate", ScopeExchange, true, certificateRoute(ofCase)},
	})
}

func certificateRoute(issue func(*server, call, lang.Language) ([]byte, error)) handler {
	return func(s *server, w http.ResponseWriter, r *http.Request, sys System) error {
		id, err := pathID(r)
		if err != nil {
			return err
		}
		l, err := pageLanguage(r)
		if err != nil {
			return err
		}
		if err := s.admitFile(r, sys); err != nil {
			return err
		}
		page, err := issue(s, call{Request: r, sys: sys, id: id}, l)
		if err != nil {
			return err
		}
		h := w.Header()
		h.Set("Content-Type", "text/html; charset=utf-8")
		h.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'")
		h.Set("Content-Disposition", `attachment; filename="certificate-`+id+`.html"`)
		h.Set("Content-Length", strconv.Itoa(len(page)))
		writeSlowly(w, r, page)
		return nil
	}
}

// pageLanguage returns the language in the parameter lang, or else the one that the request prefers.
func pageLanguage(r *http.Request) (lang.Language, error) {
	q, err := query(r, "", "lang")
	if err != nil || !q.Has("lang") {
		return language(r), err
	}
	l, ok := lang.Parse(q.Get("lang"))
	if !ok {
		return l, invalid(exchange.CodeField, "/lang", "lang is not zh or en")
	}
	return l, nil
}
