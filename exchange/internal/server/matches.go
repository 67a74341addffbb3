package server

import (
	"context"
	"io"
	"net/http"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/matches"
)

// Matches checks rolls against other departments' registers. It validates the forms, and works in the background.
type Matches interface {
	// Prepare reads the roll's file to its end. key is the system's idempotency key.
	Prepare(ctx context.Context, by matches.Caller, key string, f matches.Form, file io.Reader) (matches.Match, error)
	Sign(ctx context.Context, by matches.Caller, id string, s ...exchange.Signature) (matches.Match, error)
	Get(ctx context.Context, by matches.Caller, id string) (matches.Match, error)
	List(ctx context.Context, by matches.Caller) ([]matches.Match, error)
	Cancel(ctx context.Context, by matches.Caller, id string) (matches.Match, error)
	Confirm(ctx context.Context, by matches.Caller, id string, f matches.ConfirmForm) (matches.Match, error)
	// Report calls row for the header and for each row.
	Report(ctx context.Context, by matches.Caller, id string, r matches.Report, row func([]string) error) error
}

const matchesPath = "/api/v1/matches"

func matchRoutes() []route {
	available := func(c *Config, _ System) bool { return c.Matches != nil }
	return optional("this node matches no rolls", available, slices.Concat([]route{
		{"GET", matchesPath, ScopeExchange, false, jsonRoute((*server).listMatches)},
		{"GET", matchesPath + "/{id}", ScopeExchange, false, onMatch(Matches.Get)},
		{"DELETE", matchesPath + "/{id}", ScopeExchange, false, onMatch(Matches.Cancel)},
		{"POST", matchesPath + "/{id}/signatures", ScopeExchange, false, withBody((*server).signMatch)},
		{"GET", matchesPath + "/{id}/reports/{report}", ScopeExchange, false, (*server).matchReport},
	}, guarded(mayExchange, []route{
		{"POST", matchesPath, ScopeDuty, false, jsonRoute((*server).prepareMatch)},
		{"POST", matchesPath + "/{id}/confirmation", ScopeDuty, false, withBody((*server).confirmMatch)},
	})))
}

func matchCaller(sys System) matches.Caller { return matches.Caller{System: sys.Name, Unit: sys.Unit} }

func (s *server) toMatch(r call, m matches.Match) api.Match {
	m.Signed = append([]exchange.Operator{}, m.Signed...)
	m.BadLines = append([]matches.BadLine{}, m.BadLines...)
	if m.Problem == nil {
		return api.Match{Match: m}
	}
	reasons := s.reasons(m.Problem.Reasons, language(r.Request))
	return api.Match{Match: m, Problem: &api.MatchProblem{Problem: *m.Problem, Reasons: reasons}}
}

// onMatch returns the handler of a route about one match that has no body.
func onMatch(do func(Matches, context.Context, matches.Caller, string) (matches.Match, error)) handler {
	return jsonRoute(func(s *server, r call) (any, error) {
		m, err := do(s.cfg.Matches, r.Context(), matchCaller(r.sys), r.id)
		return s.toMatch(r, m), err
	})
}

func (s *server) listMatches(r call) (any, error) {
	all, err := s.cfg.Matches.List(r.Context(), matchCaller(r.sys))
	list := make([]api.Match, len(all))
	for i, m := range all {
		list[i] = s.toMatch(r, m)
	}
	return map[string][]api.Match{"matches": list}, err
}

func (s *server) signMatch(r call, in api.MatchSignatures) (any, error) {
	if len(in.Signatures) > 2 {
		return nil, bad("/signatures", "a match takes only the operator's signature and the supervisor's")
	}
	var signatures []exchange.Signature
	for _, signature := range in.Signatures {
		signature.Value = api.SignatureDER(signature.Value)
		signatures = append(signatures, exchange.Signature(signature))
	}
	m, err := s.cfg.Matches.Sign(r.Context(), matchCaller(r.sys), r.id, signatures...)
	return s.toMatch(r, m), err
}

func (s *server) confirmMatch(r call, f matches.ConfirmForm) (any, error) {
	m, err := s.cfg.Matches.Confirm(r.Context(), matchCaller(r.sys), r.id, f)
	return s.toMatch(r, m), err
}

func (s *server) matchReport(w http.ResponseWriter, r *http.Request, sys System) error {
	id, err := pathID(r)
	if err != nil {
		return err
	}
	report := matches.Report(r.PathValue("report"))
	if !slices.Contains([]matches.Report{matches.Roll, matches.Hits, matches.NotSent, matches.Confirmed}, report) {
		return invalid(exchange.CodeField, "", "the report in the URL is not roll, hits, not-sent or confirmed")
	}
	if err := s.admitFile(r, sys); err != nil {
		return err
	}
	out := &csvResponse{w: w, name: string(report)}
	err = matches.WriteCSV(patient{out, http.NewResponseController(w)}, func(row func([]string) error) error {
		return s.cfg.Matches.Report(r.Context(), matchCaller(sys), id, report, row)
	})
	if err != nil && out.started {
		infoOf(r).err = err
		panic(http.ErrAbortHandler) // a response that ended normally would pass for the whole report
	}
	return err
}

// csvResponse sends its headers with the first bytes, so that an earlier error can still be a problem document.
type csvResponse struct {
	w       http.ResponseWriter
	name    string
	started bool
}

func (c *csvResponse) Write(b []byte) (int, error) {
	if !c.started {
		c.started = true
		c.w.Header().Set("Content-Type", "text/csv; charset=utf-8")
		c.w.Header().Set("Content-Disposition", `attachment; filename="`+c.name+`.csv"`)
		c.w.WriteHeader(http.StatusOK)
	}
	return c.w.Write(b)
}
