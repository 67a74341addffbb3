// Package portal serves the citizen portal, as pages without scripts and as JSON. It keeps only sessions, in memory.
// Everything that it shows comes from the interfaces of package citizen.
package portal

import (
	"bytes"
	"context"
	"embed"
	"fmt"
	"log/slog"
	"net/http"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/priority"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/lang"
)

//go:embed templates static i18n
var files embed.FS

var messages = lang.Load(files)

const apiPrefix = "/api/v1"

// Config is what the portal needs. Every field but ClientSecrets and Contact is required.
type Config struct {
	URL           string            // at which people reach the portal, without a trailing slash
	ClientSecrets map[string]string // by the issuer's code; without one, the portal is a public client
	Transport     http.RoundTripper // reaches the issuers
	Population    exchange.Population
	Centre        exchange.Dept // this department
	Contact       string        // its telephone number or address

	Logins   citizen.Logins
	Visits   citizen.Visits
	Accesses citizen.Accesses
	Records  citizen.Records
	Feedback citizen.Feedback
	Topics   citizen.Topics

	OwnRecords     citizen.OwnRecords
	Corrections    citizen.Corrections
	Representation citizen.Representation

	Statements  citizen.Statements
	Departments func() map[exchange.Dept]lang.Text
	Priority    *priority.Gate
	Engine      gm.Engine
	Clock       func() time.Time
	Log         *slog.Logger
	Observe     func(route string, status int, seconds float64)
}

type portal struct {
	Config
	pages     webui.Pages
	sessions  sessions
	endpoints sync.Map // the discovered oauth2.Endpoint of each issuer
	addresses counter  // requests without a session
	people    counter  // requests with one
	slots     slots
	queues    map[string]*priority.Queue // of the pools that yield to exchanges
}

// A route is a page or a form, and its counterpart in JSON.
type route struct {
	pattern string // "METHOD /path"
	handle  func(*request) (any, error)
	fields  []string // that a POST may have; a page may send "name.*" with any ending
	public  bool     // needs no login
	only    format   // zero for both
	page    string   // the template that shows the result of a GET
	next    string   // where a browser goes after a POST; {id} stands for the path's

	forOthers bool // is open to somebody who acts for another
	noCounter bool // is closed to a login at a counter
}

// admit refuses the kinds of login that the route is not for.
func (rt route) admit(who citizen.Login) error {
	switch {
	case who.Represented() && !rt.public && !rt.forOthers:
		return errDenied("acting", "the route is closed while the session acts for another")
	case who.Method == citizen.AtCounter && rt.noCounter:
		return errDenied("counter", "the route is closed to a login at a counter")
	}
	return nil
}

type format uint8

const (
	asHTML format = iota + 1
	asJSON
)

// New returns the portal's handler.
func New(cfg Config) (http.Handler, error) {
	p := &portal{Config: cfg, sessions: sessions{engine: cfg.Engine}, slots: slots{used: map[string]int{}},
		queues: map[string]*priority.Queue{poolMembers: cfg.Priority.NewQueue(rateLimit),
			poolLogin: cfg.Priority.NewQueue(rateLimit)}}
	var err error
	if p.pages, err = webui.ParsePages(nil, files); err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	for _, rt := range slices.Concat(p.loginRoutes(), p.personRoutes(), p.recordRoutes(), p.actingRoutes()) {
		if rt.only != asJSON {
			mux.Handle(rt.pattern, p.handler(rt, asHTML))
		}
		if rt.only != asHTML {
			mux.Handle(strings.Replace(rt.pattern, " ", " "+apiPrefix, 1), p.handler(rt, asJSON))
		}
	}
	missing := route{public: true, handle: func(*request) (any, error) { return nil, errNotFound() }}
	mux.Handle("/", p.handler(missing, asHTML))
	mux.Handle(apiPrefix+"/", p.handler(missing, asJSON))
	mux.HandleFunc("GET /static/{file}", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "public, max-age=3600")
		http.ServeFileFS(w, r, files, "static/"+r.PathValue("file"))
	})
	origins := http.NewCrossOriginProtection()
	origins.SetDenyHandler(p.handler(route{public: true, handle: func(*request) (any, error) {
		return nil, &exchange.Error{Kind: exchange.Denied, Err: citizen.Fault("foreign")}
	}}, asHTML))
	protected := origins.Handler(mux)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		webui.SetHeaders(w.Header())
		if len(r.TransferEncoding) > 0 {
			w.Header().Set("Connection", "close") // prevents request smuggling, as in package api
		}
		protected.ServeHTTP(w, r)
	}), nil
}

// handler reads the request before it takes a slot, and sends the response after it has released the slot. A slow
// client therefore occupies none.
func (p *portal) handler(rt route, f format) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		start := p.Clock()
		ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
		defer cancel()
		q := &request{Request: r.WithContext(ctx), format: f, language: webui.Language(r), header: w.Header()}
		q.login, q.loggedIn = p.session(q.token(), start)
		var body bytes.Buffer
		status, err := p.serve(q, rt, &body)
		if err != nil {
			body.Reset()
			status = p.problem(q, err, &body)
		}
		w.WriteHeader(status)
		w.Write(body.Bytes()) // a client that has gone cannot be told
		p.Observe("portal "+r.Pattern, status, p.Clock().Sub(start).Seconds())
	})
}

func (p *portal) serve(q *request, rt route, body *bytes.Buffer) (status int, err error) {
	defer func() {
		if v := recover(); v != nil { // the value could quote personal data
			err = fmt.Errorf("panic of type %T\n%s", v, debug.Stack())
		}
	}()
	unreadable := q.readFields(rt.fields) // first, so that every refusal can return the text
	if err := p.checkRate(q); err != nil {
		return 0, err
	}
	if v := q.URL.Query(); v.Has("translate") && q.formPage() != "" { // the language switch of a refused form
		q.language = lang.Of(v.Get("translate"))
		q.header.Add("Set-Cookie", webui.LanguageCookie(q.language).String())
		q.refuse(v.Get("field"), v.Get("key"))
		return http.StatusOK, p.renderRefused(q, body)
	}
	if !rt.public && !q.loggedIn {
		if q.format == asHTML && q.formPage() == "" {
			return p.respond(q, rt, redirect("/login"), body)
		}
		return 0, errNoSession()
	}
	if err := rt.admit(q.login); err != nil {
		return 0, err
	}
	if unreadable != nil && rt.pattern != "" { // a missing page or a foreign form has its own error
		return 0, unreadable
	}
	pool := poolOf(q, rt)
	if !p.slots.add(pool, 1) {
		return 0, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy}
	}
	defer p.slots.add(pool, -1)
	if queue := p.queues[pool]; queue != nil {
		done, err := queue.Admit(q.Context())
		if err != nil {
			return 0, err
		}
		defer done()
	}
	if err := p.requireWitnesses(q, rt); err != nil {
		return 0, err
	}
	result, err := rt.handle(q)
	if err != nil {
		return 0, err
	}
	return p.respond(q, rt, result, body)
}
