package console

import (
	"context"
	"crypto/rand"
	"embed"
	"encoding/hex"
	"fmt"
	"html/template"
	"log/slog"
	"net/http"
	"net/url"
	"path"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/lang"
)

//go:embed templates static i18n
var files embed.FS

type console struct {
	cfg      Config
	words    lang.Catalogue
	pages    webui.Pages
	assets   map[string]asset // by address
	css      string           // address of the style sheet
	icon     string
	sessions *sessions
	tries    limiter
	areas    []area
}

// New returns the handler of everything under /console/. Sessions live in it,
// so that a new handler has none.
func New(cfg Config) (http.Handler, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	c := &console{cfg: cfg, sessions: newSessions(cfg)}
	var err error
	if c.words, err = embeddedTexts(); err != nil {
		return nil, err
	}
	if c.pages, err = embeddedPages(); err != nil {
		return nil, err
	}
	if err := c.readAssets(); err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	c.areas = c.allAreas()
	for _, a := range c.areas {
		for _, r := range a.routes {
			mux.HandleFunc(r.pattern, func(w http.ResponseWriter, q *http.Request) { c.dispatch(w, q, r) })
		}
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.serve(http.NewCrossOriginProtection().Handler(mux), w, r)
	}), nil
}

func (c *console) frameArea() area {
	return area{routes: []route{
		{"GET /console/login", everyone, c.loginPage},
		{"POST /console/login", everyone, c.login},
		{"POST /console/logout", everyone, c.logout},
		{"POST /console/language", everyone, c.language},
		{"GET /console/static/{file}", everyone, c.static},
		{"/console/", anyOfficer, c.nowhere},
	}}
}

// visit is what is known about a request. What is logged of it never comes from a query.
type visit struct {
	trace   string
	route   string
	officer string
	role    exchange.AdminRole
	session *memory
	lang    lang.Language
	form    url.Values
	alert   string
	shares  []governance.ShareInfo // of ownShares
	act     *adminlog.Event        // set if the request is an audited act
	status  int
	err     error
}

type visitKey struct{}

func visitOf(r *http.Request) *visit { return r.Context().Value(visitKey{}).(*visit) }

type recorder struct {
	http.ResponseWriter
	visit *visit
}

// Unwrap is for http.ResponseController.
func (w *recorder) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *recorder) WriteHeader(status int) {
	if w.visit.status == 0 {
		w.visit.status = status
	}
	w.ResponseWriter.WriteHeader(status)
}

func (w *recorder) Write(b []byte) (int, error) {
	if w.visit.status == 0 {
		w.visit.status = http.StatusOK
	}
	return w.ResponseWriter.Write(b)
}

func (c *console) serve(next http.Handler, rw http.ResponseWriter, r *http.Request) {
	start := c.cfg.Clock()
	var id [16]byte
	rand.Read(id[:]) // never fails
	v := &visit{trace: hex.EncodeToString(id[:]), route: "none", lang: webui.Language(r)}
	r = r.WithContext(context.WithValue(r.Context(), visitKey{}, v))
	w := &recorder{ResponseWriter: rw, visit: v}
	webui.SetHeaders(w.Header())
	w.Header().Set("Trace-Id", v.trace)
	defer c.finish(r, v, start)
	defer func() {
		if p := recover(); p != nil {
			// The value is left out: it could quote what was being handled.
			v.err = fmt.Errorf("panic of type %T\n%s", p, debug.Stack())
			if v.status == 0 {
				c.problem(w, r, &exchange.Error{Code: exchange.CodeInternal})
			}
		}
	}()
	if r.URL.Path != path.Clean(r.URL.Path) && r.URL.Path != "/console/" {
		c.problem(w, r, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound})
		return
	}
	next.ServeHTTP(w, r)
}

func (c *console) finish(r *http.Request, v *visit, start time.Time) {
	took := c.cfg.Clock().Sub(start)
	attrs := []slog.Attr{slog.String("route", v.route), slog.Int("status", v.status), slog.Duration("duration", took),
		slog.String("officer", v.officer), slog.String("trace_id", v.trace)}
	level := slog.LevelInfo
	if v.err != nil {
		level = slog.LevelError
		attrs = append(attrs, slog.String("err", v.err.Error()))
	}
	c.cfg.Log.LogAttrs(r.Context(), level, "console request", attrs...)
	if c.cfg.Observe != nil {
		c.cfg.Observe(v.route, v.status, took.Seconds())
	}
}

func (c *console) dispatch(w http.ResponseWriter, r *http.Request, rt route) {
	v := visitOf(r)
	_, v.route, _ = strings.Cut(rt.pattern, " ")
	if v.route == "" {
		v.route = rt.pattern
	}
	if !strings.HasPrefix(v.route, "/console/static/") { // an asset is no activity
		if officer, memory, ok := c.sessions.officer(r); ok {
			if role := c.cfg.Role(r.Context(), officer); role != "" {
				v.officer, v.role, v.session = officer, role, memory
			} else {
				c.recordRefusal(r, adminlog.Console, officer)
			}
		}
	}
	if v.officer == "" && !rt.roles.has("") {
		address := "/console/login"
		if r.Method == http.MethodGet && rt.pattern != "/console/" {
			address += "?next=" + template.URLQueryEscaper(r.URL.RequestURI())
		}
		http.Redirect(w, r, address, http.StatusSeeOther)
		return
	}
	if roleClerk.has(v.role) && r.URL.Path == "/console/" {
		redirect(w, r, counterPath)
		return
	}
	if !rt.roles.has(v.role) {
		c.recordRefusal(r, adminlog.Console, v.officer)
		c.problem(w, r, &exchange.Error{Kind: exchange.Denied})
		return
	}
	if err := c.handle(w, r, rt); err != nil {
		e := exchange.AsError(err)
		if !slices.Contains([]exchange.Kind{exchange.NotFound, exchange.Invalid, exchange.Denied, exchange.Conflict,
			exchange.Expired}, e.Kind) {
			v.err = err
		}
		c.problem(w, r, e)
	}
}

func (c *console) nowhere(http.ResponseWriter, *http.Request) error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "there is no such page"}
}

func redirect(w http.ResponseWriter, r *http.Request, address string) {
	http.Redirect(w, r, address, http.StatusSeeOther)
}

// handle runs a route. Logging in, and the pages that show the nodes' problems, also work on a replica that is behind.
func (c *console) handle(w http.ResponseWriter, r *http.Request, rt route) error {
	v, run := visitOf(r), func() error { return rt.handle(w, r) }
	if act := run; isAct(rt) && !roleClerk.has(v.role) { // the ledger records the work of clerks
		run = func() error {
			return c.record(r, adminlog.Console, func(e *adminlog.Event) error { v.act = e; return act() })
		}
	}
	if rt.roles == everyone || r.URL.Path == "/console/" || r.URL.Path == membersAddress || r.Method != http.MethodGet {
		return run()
	}
	return c.cfg.Read(r.Context(), run)
}
