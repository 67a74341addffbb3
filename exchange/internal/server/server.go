package server

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"path"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/tracing"
)

// Handler serves everything under /api/. It is safe for concurrent use. Its only state, in memory, are
// the systems that may call, how fast each sends, and the nonces of signed requests.
type Handler struct {
	server  *server
	mux     *http.ServeMux
	callers atomic.Pointer[callers]
}

type server struct {
	cfg     Config
	rate    *rateLimiter
	replays *httpsig.Replays

	// See admit and admitFile.
	lanes      [lanes]*fair.Pool
	gate       *fair.Gate
	unitPlaces *fair.Pool   // nil for the department's own systems
	files      []*fair.Pool // the unit's, then all
	readable   *fair.Pool   // readable copies in memory
	rolls      *fair.Pool   // rolls that are being uploaded
}

// route is one line of the table of routes.
type route struct {
	method, path string
	scope        Scope // empty: anyone
	query        bool  // takes parameters, which handle checks; others are refused
	handle       handler
}

// readsReplica reports whether a route needs Config.Read. Exchanges and changes of legal bases check for lag
// themselves, and only where it could change the result. The other routes use the node's own records.
func (rt route) readsReplica() bool {
	resource, rest, _ := strings.Cut(strings.TrimPrefix(rt.path, "/api/v1/"), "/")
	switch resource {
	case "catalogue", "schemas", "matters", "ledger", "flags", "corrections", "recalls", "disposals":
		return rest != "checkpoint" // it states its own size
	case "endpoints":
		return rt.path == endpointContract
	case "matches":
		return rest == "{id}/reports/{report}"
	case "authorities", "licences", "confirmations", "cases", "court-orders":
		return rt.method == http.MethodGet && resource != "cases" ||
			slices.Contains([]string{"search", "notice", "statement", "plan"}, rest)
	}
	return false
}

// pieces is where files come in, piece by piece.
const pieces = "/api/v1/files/{id}/pieces/{number}"

// routes lists everything the API answers. A test holds it against openapi.yaml.
func routes() []route {
	domains := slices.Concat(matterRoutes(), caseRoutes(), depositRoutes(), eventRoutes(), recallRoutes(),
		oversightRoutes(), matchRoutes(), courtOrderRoutes(), blockRoutes(), endpointRoutes(), certificateRoutes(),
		timestampRoutes(), bureauRoutes())
	return slices.Concat(domains, []route{
		{"POST", "/api/v1/exchanges", ScopeExchange, false, (*server).ask},
		{"GET", "/api/v1/exchanges/{id}", ScopeExchange, false, (*server).answered},
		{"DELETE", "/api/v1/exchanges/{id}", ScopeExchange, false, jsonRoute((*server).cancel)},
		{"GET", "/api/v1/exchanges/{id}/files/{field}", ScopeExchange, false, (*server).file},
		{"GET", "/api/v1/exchanges/{id}/files/{field}/readable", ScopeExchange, false, (*server).readableFile},
		{"GET", "/api/v1/exchanges/{id}/receipt", ScopeExchange, false, jsonRoute((*server).receipt)},
		{"POST", "/api/v1/authorities", ScopeConsent, false, withKey((*server).register)},
		{"POST", "/api/v1/authorities/statement", ScopeConsent, false, withBody((*server).toSign)},
		{"POST", "/api/v1/authorities/notice", ScopeConsent, false, withBody((*server).notice)},
		{"POST", "/api/v1/authorities/search", ScopeConsent, false, withBody((*server).given)},
		{"POST", "/api/v1/emergencies", ScopeEmergency, false, withKey((*server).declare)},
		{"POST", "/api/v1/duties", ScopeDuty, false, withKey((*server).duty)},
		{"POST", "/api/v1/deceased", ScopeConsent, false, withKey((*server).deceased)},
		{"GET", "/api/v1/authorities/{id}", ScopeConsent, false, jsonRoute((*server).authority)},
		{"POST", "/api/v1/refusals", ScopeConsent, false, refusal(Authorities.Refuse)},
		{"POST", "/api/v1/refusals/search", ScopeConsent, false, refusal(Authorities.Refused)},
		{"POST", "/api/v1/refusals/end", ScopeConsent, false, withBody((*server).reconsider)},
		{"GET", "/api/v1/authorities/{id}/receipt", ScopeConsent, false, (*server).printed},
		{"POST", "/api/v1/authorities/{id}/narrowing", ScopeConsent, false, withBody((*server).narrow)},
		{"POST", "/api/v1/authorities/{id}/withdrawal", ScopeConsent, false, withBody((*server).withdraw)},
		{"GET", "/api/v1/catalogue", ScopeCatalogue, true, (*server).catalogue},
		{"GET", "/api/v1/catalogue/{class}/{name}", ScopeCatalogue, false, (*server).catalogueItem},
		{"GET", "/api/v1/schemas/{holder}/{class}/{name}", ScopeCatalogue, false, (*server).schema},
		{"GET", "/api/v1/ledger/entries", ScopeLedger, true, (*server).entries},
		{"POST", "/api/v1/ledger/entries/search", ScopeLedger, false, (*server).search},
		{"GET", "/api/v1/ledger/feed", ScopeLedger, true, jsonRoute((*server).feed)},
		{"GET", "/api/v1/ledger/entries/{index}", ScopeLedger, false, jsonRoute((*server).entry)},
		{"GET", "/api/v1/ledger/entries/{index}/proof", ScopeLedger, false, jsonRoute((*server).proof)},
		{"GET", "/api/v1/ledger/checkpoint", ScopeLedger, false, (*server).checkpoint},
		{"GET", "/api/v1/ledger/evidence", ScopeLedger, true, (*server).evidence},
		{"GET", "/api/v1/notices", ScopeNotice, true, jsonRoute((*server).notices)},
		{"POST", "/api/v1/notices/{id}/delivery", ScopeNotice, false, withBody((*server).deliver)},
		{"POST", "/api/v1/notices/{id}/deferral", ScopeNotice, false, withBody((*server).postpone)},
		{"GET", "/api/v1/feedback/{id}", ScopeNotice, false, jsonRoute((*server).feedback)},
		{"GET", "/api/v1/confirmations", ScopeNotice, true, jsonRoute((*server).inquiries)},
		{"POST", "/api/v1/confirmations/{id}", ScopeNotice, false, withBody((*server).confirm)},
		{"GET", "/api/v1/corrections", ScopeCorrection, true, jsonRoute((*server).corrections)},
		{"POST", "/api/v1/corrections", ScopeCorrection, false, withBody((*server).correct)},
		{"POST", "/api/v1/corrections/{id}/answer", ScopeCorrection, false, withBody((*server).rule)},
		{"GET", "/api/v1/disposals", ScopeDisposal, true, jsonRoute((*server).overdue)},
		{"POST", "/api/v1/disposals", ScopeDisposal, false, withBody((*server).dispose)},
		{"POST", "/api/v1/licences", ScopeLicence, false, withBody((*server).issue)},
		{"POST", "/api/v1/licences/changes", ScopeLicence, false, withBody((*server).change)},
		{"POST", "/api/v1/licences/search", ScopeLicence, false, withBody((*server).licence)},
		{"GET", "/api/v1/licences/lapsed", ScopeExchange, true, jsonRoute((*server).lapsed)},
		{"POST", "/api/v1/files", ScopeLicence, false, withBody((*server).upload)},
		{"PUT", pieces, ScopeLicence, false, jsonRoute((*server).piece)},
		{"GET", "/api/v1/openapi.yaml", "", false, (*server).spec},
	})
}

// New returns the API over cfg. It refuses signatures from before the call.
func New(cfg Config) (*Handler, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	s := &server{cfg: cfg, rate: newRateLimiter(), gate: fair.NewGate(),
		replays:  httpsig.NewReplays(cfg.Engine, cfg.Clock(), maxNonces),
		files:    []*fair.Pool{newFilePool(cfg.MaxInFlight / 4)},
		readable: newFilePool(maxReadable), rolls: newFilePool(maxRolls)}
	for i := range s.lanes {
		s.lanes[i] = newRequestPool(cfg.MaxInFlight, cfg.MaxInFlight/2)
	}
	h := &Handler{server: s, mux: http.NewServeMux()}
	h.callers.Store(&callers{})
	if err := h.Admit(cfg.Systems); err != nil {
		return nil, err
	}
	byPath := map[string]map[string]route{}
	for _, rt := range routes() {
		if byPath[rt.path] == nil {
			byPath[rt.path] = map[string]route{}
		}
		byPath[rt.path][rt.method] = rt
	}
	for pattern, methods := range byPath {
		h.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			s.dispatch(w, r, h.callers.Load, pattern, methods)
		})
	}
	h.mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		s.problem(w, r, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "there is no such route"})
	})
	return h, nil
}

// ServeHTTP answers as openapi.yaml says.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h.server.serve(h.mux, w, withEndpointRequest(r, h.callers.Load()))
}

// info is what the canonical log line says about a request. Nothing in it comes
// from a body or a query.
type info struct {
	trace  *tracing.Trace
	route  string
	system string
	code   exchange.Code
	err    error // the cause of a failure of ours
	status int
	// aboutRecord is set for a denial that depends on what the holder's source has about the subject.
	aboutRecord bool

	places []fair.Place // what the request holds
}

type infoKey struct{}

func infoOf(r *http.Request) *info {
	i, _ := r.Context().Value(infoKey{}).(*info)
	return i
}

// recorder notes the status that was sent.
type recorder struct {
	http.ResponseWriter
	info *info
}

// Unwrap lets a long answer take its time.
func (w *recorder) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *recorder) WriteHeader(status int) {
	if w.info.status == 0 {
		w.info.status = status
	}
	w.ResponseWriter.WriteHeader(status)
}

func (w *recorder) Write(p []byte) (int, error) {
	if w.info.status == 0 {
		w.info.status = http.StatusOK
	}
	return w.ResponseWriter.Write(p)
}

// serve wraps every request: trace id, recovery and the one log line.
func (s *server) serve(mux http.Handler, rw http.ResponseWriter, r *http.Request) {
	start := s.cfg.Clock()
	in := &info{trace: tracing.Continue(r.Header.Values(tracing.Header)), route: "none"}
	r = r.WithContext(context.WithValue(tracing.With(r.Context(), in.trace), infoKey{}, in))
	w := &recorder{ResponseWriter: &tracedWriter{ResponseWriter: rw, trace: in.trace}, info: in}
	h := w.Header()
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set(traceIDHeader, in.trace.ID())
	if len(r.TransferEncoding) > 0 {
		// net/http hides a Content-Length sent with a chunked body. A proxy that used it would disagree about where
		// the next request starts, so the connection is not reused (RFC 9112, section 6.1).
		h.Set("Connection", "close")
	}
	defer s.finish(r, in, start)
	defer in.releasePlaces()
	defer func() {
		if p := recover(); p == http.ErrAbortHandler {
			panic(p) // for net/http, which breaks the connection
		} else if p != nil {
			// The value is left out: it could quote what was being handled.
			in.err = fmt.Errorf("panic of type %T\n%s", p, debug.Stack())
			if in.status == 0 {
				s.problem(w, r, &exchange.Error{Kind: exchange.Internal, Code: exchange.CodeInternal, Msg: "the node could not complete the request"})
			}
		}
	}()
	if r.URL.Path != path.Clean(r.URL.Path) { // the mux would answer with a redirect, in HTML
		s.problem(w, r, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "there is no such route"})
		return
	}
	mux.ServeHTTP(w, r)
}

// isAboutRecord reports whether a holder denies with this reason only after it has read its source.
func isAboutRecord(why exchange.Reason) bool {
	afterReading := []exchange.Code{exchange.DenyIdentity, exchange.DenyMaterial, exchange.DenyRelationship}
	return slices.Contains(afterReading, why.Code) || strings.HasPrefix(string(why.Code), "XQ-DENY-DATA-")
}

func (s *server) finish(r *http.Request, in *info, start time.Time) {
	took := s.cfg.Clock().Sub(start)
	attrs := []slog.Attr{slog.String("route", in.route), slog.String("method", method(r)), slog.Int("status", in.status),
		slog.String("code", string(in.code)), slog.Duration("duration", took), slog.String("system", in.system),
		in.trace.Attr()}
	if v := endpointRequestOf(r); v != nil && v.endpoint != nil { // a configured name, never one that a caller has invented
		attrs = append(attrs, slog.String("endpoint", v.endpoint.Name))
	}
	level := slog.LevelInfo
	if in.err != nil {
		level = gravity(in.err)
		attrs = append(attrs, slog.String("err", in.err.Error()))
	}
	s.cfg.Log.LogAttrs(r.Context(), level, "api request", attrs...)
	counted := in.status
	if in.aboutRecord { // anybody can read the metrics, and must not tell it from "no record"
		counted = http.StatusOK
	}
	if s.cfg.Observe != nil {
		s.cfg.Observe(in.route, counted, took.Seconds())
	}
}

// gravity is how loudly a failure is logged. What passes, as a quorum that is
// missing or a basis that has just been withdrawn does, asks nobody to mend anything.
func gravity(err error) slog.Level {
	switch exchange.KindOf(err) {
	case exchange.Unavailable, exchange.Undetermined:
		return slog.LevelWarn
	}
	return slog.LevelError
}

// method keeps what a caller invents out of the log.
func method(r *http.Request) string {
	if slices.Contains([]string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"}, r.Method) {
		return r.Method
	}
	return "other"
}

func (s *server) dispatch(
	w http.ResponseWriter, r *http.Request, loadCallers func() *callers, pattern string, methods map[string]route,
) {
	in := infoOf(r)
	in.route = pattern
	m := r.Method
	if m == http.MethodHead {
		m = http.MethodGet
	}
	rt, ok := methods[m]
	if !ok {
		var allow []string
		for m := range methods {
			allow = append(allow, m)
		}
		slices.Sort(allow)
		w.Header().Set("Allow", strings.Join(allow, ", "))
		s.problem(w, r, &exchange.Error{Kind: exchange.Unsupported, Code: exchange.CodeMethod,
			Msg: "the route does not accept this method"})
		return
	}
	if rt.scope != "" && s.cfg.Unavailable != nil {
		if err := s.cfg.Unavailable(rt.scope); err != nil {
			s.problem(w, r, err)
			return
		}
	}
	known := loadCallers() // after Unavailable, which can wait while a restored node removes revoked credentials
	endpointRequestOf(r).find(r, known)
	if err := s.handle(w, r, rt, known); err != nil {
		e := exchange.AsError(err)
		if e.Kind == exchange.Unavailable {
			fair.Sleep(r.Context(), refusalDelay)
		}
		s.problem(w, r, e)
	}
}

// handle admits a request, and runs its route. If it returns an error, nothing has been written.
func (s *server) handle(w http.ResponseWriter, r *http.Request, rt route, known *callers) error {
	sys, err := s.enter(w, r, rt, known)
	if err != nil {
		return err
	}
	if !rt.query {
		if _, err := query(r, ""); err != nil {
			return err
		}
	}
	on := known.units[sys.Unit]
	if s.cfg.Read != nil && rt.readsReplica() {
		err = s.cfg.Read(r.Context(), func() error { return rt.handle(on, w, r, sys) })
	} else {
		err = rt.handle(on, w, r, sys)
	}
	if err != nil && status(exchange.AsError(err)) >= http.StatusInternalServerError {
		infoOf(r).err = err
	}
	return err
}

// enter returns the system that may use the route now, with the request's places taken.
func (s *server) enter(w http.ResponseWriter, r *http.Request, rt route, known *callers) (System, error) {
	admit := func(sys System) error {
		infoOf(r).system = sys.Name
		return known.units[sys.Unit].admit(r, rt, sys)
	}
	if rt.scope == "" {
		return System{}, admit(System{})
	}
	sys, refused := s.authenticate(w, r, known, admit)
	switch {
	case refused != nil:
		return System{}, refused
	case !s.rate.takes(sys, rt.lane(), s.cfg.Clock()):
		s.cfg.Limits.Note(sys.Name, fair.SystemRate)
		return System{}, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeRate,
			Msg: "the system has exceeded its rate limit"}
	case rt.scope == anyScope && !sys.permits(anyScope):
		return System{}, &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope,
			Msg: "the scope bureau permits only the routes under /api/v1/bureau"}
	case !sys.permits(rt.scope):
		return System{}, &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope,
			Msg: "the system does not have the scope " + string(rt.scope)}
	}
	return sys, nil
}

// reply writes v as JSON.
func reply(w http.ResponseWriter, status int, v any) error {
	raw, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("encode the response: %w", err)
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	w.Write(raw) // a caller that has gone cannot be told
	return nil
}

// plain writes a text for people.
func plain(w http.ResponseWriter, text string) error {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(http.StatusOK)
	io.WriteString(w, text) // a caller that has gone cannot be told
	return nil
}

func (s *server) spec(w http.ResponseWriter, r *http.Request, _ System) error {
	return s.keepable(w, r, "application/yaml; charset=utf-8", []byte(api.OpenAPI))
}
