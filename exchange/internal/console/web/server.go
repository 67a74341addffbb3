// Package web is what every page of the console is written with: an Area declares routes, a handler takes a Request,
// and a Form holds what the officer typed and why it was refused. The package also has the login and signature pages.
package web

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"path"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/adminlog"
)

// Node is what every handler knows of the node. console.Config describes the fields.
type Node struct {
	Self    exchange.Dept
	Engine  gm.Engine
	Clock   func() time.Time
	Log     *slog.Logger
	Read    func(ctx context.Context, handler func() error) error
	Explain func(code exchange.Code, lang string) (text, article, remedy string)
}

// Config is the part of console.Config that belongs to no area.
type Config struct {
	Node
	Redeem  func(code string) (officer string, ok bool)
	Role    func(ctx context.Context, officer string) exchange.AdminRole
	Name    func(d exchange.Dept, lang string) string
	Purpose func(p exchange.Purpose, lang string) string
	Observe func(route string, status int, seconds float64)
	Roster  interface {
		Name(exchange.Operator) string
	}
	AdminLog   AdminLog
	Signatures Signatures
}

type server struct {
	Config
	*Site
	sessions *sessions
	drafts   drafts
	tries    limiter
	areas    []*Area
	links    []*Link // in the menu's order
}

// New returns the handler of the areas' routes.
func New(cfg Config, site *Site, areas []*Area) http.Handler {
	s := &server{Config: cfg, Site: site, sessions: newSessions(cfg), areas: areas}
	s.drafts = drafts{clock: cfg.Clock, of: map[string][]*draft{}}
	mux := http.NewServeMux()
	for _, a := range append([]*Area{s.area()}, areas...) {
		s.links = append(s.links, a.links...)
		for _, route := range a.routes {
			mux.HandleFunc(route.pattern, func(w http.ResponseWriter, _ *http.Request) {
				s.dispatch(w.(recorder).request, route)
			})
		}
	}
	slices.SortStableFunc(s.links, func(a, b *Link) int { return cmp.Compare(a.section, b.section) })
	protected := http.NewCrossOriginProtection().Handler(mux)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { s.serve(protected, w, r) })
}

func (s *server) area() *Area {
	a := &Area{}
	a.Form("/console/login", everyone, loginPage, s.login)
	a.Handle("POST /console/logout", everyone, s.logout)
	a.Handle("POST /console/language", everyone, language)
	a.Handle("GET /console/static/{file}", everyone, s.static)
	a.Handle("/console/", AnyOfficer, func(*Request) error { return NotFound() })
	a.Handle("GET /console/form/confirm", AnyOfficer, confirmPage).WhileBehind = true
	for pattern, button := range map[string]Handler{"POST /console/form/confirm": confirmPage,
		"POST /console/form/leave": leave, "POST /console/form/clear": clearForm} {
		a.Handle(pattern, AnyOfficer, button).Audited = false
	}
	if s.Signatures != nil {
		a.Handle("GET /console/signatures/{id}", AnyOfficer, s.signaturePage)
		a.Handle("POST /console/signatures/{id}/cancel", AnyOfficer, s.cancelSignature)
	}
	return a
}

// A recorder notes the status of a request's response.
type recorder struct {
	http.ResponseWriter
	request *Request
}

// Unwrap is for http.ResponseController.
func (w recorder) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w recorder) WriteHeader(status int) {
	w.request.sent = cmp.Or(w.request.sent, status)
	w.ResponseWriter.WriteHeader(status)
}

func (w recorder) Write(b []byte) (int, error) {
	w.request.sent = cmp.Or(w.request.sent, http.StatusOK)
	return w.ResponseWriter.Write(b)
}

func (s *server) serve(next http.Handler, w http.ResponseWriter, q *http.Request) {
	var id [16]byte
	rand.Read(id[:]) // never fails
	r := &Request{Request: q, Node: s.Node, Locale: s.Locale(webui.Language(q)), server: s,
		trace: hex.EncodeToString(id[:]), route: "none"}
	r.Response = recorder{w, r}
	r.Form = newForm(r.Locale)
	webui.SetHeaders(w.Header())
	w.Header()["Content-Security-Policy"][0] += "; script-src '" + s.script.Integrity + "'"
	w.Header().Set("Trace-Id", r.trace)
	defer s.finish(r, s.Clock())
	defer func() {
		if p := recover(); p != nil {
			// The value is left out: it could quote what was being handled.
			r.Fault = fmt.Errorf("panic of type %T\n%s", p, debug.Stack())
			r.problem(&exchange.Error{Code: exchange.CodeInternal})
		}
	}()
	if r.URL.Path != path.Clean(r.URL.Path) && r.URL.Path != "/console/" {
		r.problem(NotFound())
		return
	}
	next.ServeHTTP(r.Response, q)
}

// finish logs a request. Nothing that is logged comes from its query.
func (s *server) finish(r *Request, start time.Time) {
	took := s.Clock().Sub(start)
	attrs := []slog.Attr{slog.String("route", r.route), slog.Int("status", r.sent), slog.Duration("duration", took),
		slog.String("officer", r.Officer), slog.String("trace_id", r.trace)}
	level := slog.LevelInfo
	if r.Fault != nil {
		level = slog.LevelError
		attrs = append(attrs, slog.String("err", r.Fault.Error()))
	}
	s.Log.LogAttrs(r.Context(), level, "console request", attrs...)
	if s.Observe != nil {
		s.Observe(r.route, r.sent, took.Seconds())
	}
}

func (s *server) dispatch(r *Request, route *Route) {
	r.route = route.pattern[strings.Index(route.pattern, "/"):]
	if !strings.HasPrefix(r.route, "/console/static/") { // an asset is no activity
		s.identify(r)
	}
	var err error
	switch {
	case r.Is(RoleClerk) && r.URL.Path == "/console/":
		err = r.Redirect("/console/counter")
	case r.Is(route.roles):
		err = s.handle(r, route)
	case r.Officer != "":
		s.recordRefusal(r, adminlog.Console, r.Officer)
		err = r.reservedFor(route.roles)
	case r.Method == http.MethodGet && route.pattern != "/console/":
		err = r.Redirect("/console/login?next=" + url.QueryEscape(r.URL.RequestURI()))
	case r.Posted():
		err = interrupt(r)
	default:
		err = r.Redirect("/console/login")
	}
	if err != nil {
		r.problem(err)
	}
}

// identify finds the request's officer, if it has a session and they still have a role.
func (s *server) identify(r *Request) {
	officer, memory := s.sessions.officer(r.Request)
	if memory == nil {
		r.owner = officer
		return
	}
	if r.Role = s.Role(r.Context(), officer); r.Role == "" {
		s.recordRefusal(r, adminlog.Console, officer)
		return
	}
	r.Officer = officer
	r.owner = officer
	r.Session = memory
}

func (s *server) handle(r *Request, route *Route) error {
	run := func() error { return route.handle(r) }
	if route.Audited && (!r.Is(RoleClerk) || route.area.AuditClerks) {
		act := run
		run = func() error { return s.record(r, adminlog.Console, act) }
	}
	switch err := r.readForm(); {
	case errors.Is(err, errNotHeld):
		return r.redirect(r.page)
	case err != nil:
		return err
	case r.Posted() && route.Audited:
		return s.submit(r, run)
	case r.Method == http.MethodGet && !route.WhileBehind:
		return s.Read(r.Context(), run)
	}
	return run()
}
