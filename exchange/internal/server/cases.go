package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
)

// Cases handles applications. A case belongs to the system that planned it, or that first accepted its referral.
type Cases interface {
	Plan(ctx context.Context, by cases.Caller, p cases.Plan) (cases.Case, error)
	Submit(ctx context.Context, by cases.Caller, a cases.Application) (cases.Case, error)
	Case(ctx context.Context, by cases.Caller, id string) (cases.Case, error)
	// Open returns a page of open cases and the cursor of the next.
	Open(ctx context.Context, by cases.Caller, p exchange.Page) ([]cases.Summary, string, error)
	// Sheet returns the paragraphs of a party's consent sheet and their language.
	Sheet(ctx context.Context, by cases.Caller, id, party string) (paragraphs []string, language string, err error)
	Update(ctx context.Context, by cases.Caller, id string, u cases.Update) (cases.Case, error)
	Withdraw(ctx context.Context, by cases.Caller, id string, w cases.Withdrawal) (cases.Case, error)
	Report(ctx context.Context, by cases.Caller, id string, r cases.Report) (cases.Case, error)
	Close(ctx context.Context, by cases.Caller, id string, c cases.Closing) (cases.Case, error)
	Progress(ctx context.Context, by cases.Caller, q cases.Lookup) (cases.Progress, error)
}

func caseRoutes() []route {
	available := func(c *Config, _ System) bool { return c.Cases != nil }
	return optional("this node handles no cases", available, slices.Concat([]route{
		{"GET", "/api/v1/cases", ScopeExchange, true, jsonRoute((*server).openCases)},
		{"POST", "/api/v1/cases/search", ScopeConsent, false, withBody((*server).caseProgress)},
		{"GET", "/api/v1/cases/{id}", ScopeExchange, false, jsonRoute((*server).showCase)},
		{"GET", "/api/v1/cases/{id}/sheets/{party}", ScopeConsent, false, (*server).printSheet},
		{"POST", "/api/v1/cases/{id}/updates", ScopeExchange, false, changeCase(Cases.Update)},
		{"POST", "/api/v1/cases/{id}/progress", ScopeExchange, false, changeCase(Cases.Report)},
		{"POST", "/api/v1/cases/{id}/closing", ScopeExchange, false, changeCase(Cases.Close)},
	}, guarded(mayExchange, []route{
		{"POST", "/api/v1/cases/plan", ScopeConsent, false, withBody((*server).planCase)},
		{"POST", "/api/v1/cases", ScopeConsent, false, withBody((*server).submitCase)},
		{"POST", "/api/v1/cases/{id}/withdrawal", ScopeConsent, false, changeCase(Cases.Withdraw)},
	})))
}

func caseCaller(r *http.Request, sys System) cases.Caller {
	return cases.Caller{System: sys.Name, Unit: sys.Unit, Duties: sys.permits(ScopeDuty),
		Portal:   sys.permits(ScopePortal),
		Language: language(r)}
}

// mayExchange refuses a system that may not see materials, on a route that has another scope of its own.
func mayExchange(_ *server, sys System) error {
	if sys.permits(ScopeExchange) {
		return nil
	}
	return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope,
		Msg: "the system does not have the scope " + string(ScopeExchange)}
}

// changeCase returns the handler of a route that posts a change to one case.
func changeCase[T any](change func(Cases, context.Context, cases.Caller, string, T) (cases.Case, error)) handler {
	return withBody(func(s *server, r call, in T) (any, error) {
		c, err := change(s.cfg.Cases, r.Context(), caseCaller(r.Request, r.sys), r.id, in)
		return toCase(c), err
	})
}

func toCase(c cases.Case) api.Case {
	out := api.Case{Case: c, Needs: make([]api.Need, len(c.Needs))}
	for i, n := range c.Needs {
		out.Needs[i].Need = n
		if n.Answer != nil {
			answer := toAnswer(*n.Answer)
			out.Needs[i].Answer = &answer
		}
	}
	return out
}

func (s *server) planCase(r call, in api.Plan) (any, error) {
	c, err := s.cfg.Cases.Plan(r.Context(), caseCaller(r.Request, r.sys), cases.Plan(in))
	return created{"/api/v1/cases/" + c.ID, toCase(c)}, err
}

func (s *server) submitCase(r call, in api.Application) (any, error) {
	if !exchange.ValidID(in.Plan) {
		return nil, bad("/plan", "plan is not the id that POST /api/v1/cases/plan returned")
	}
	a := cases.Application{Plan: in.Plan, Staff: in.Staff, Materials: in.Materials, Form: in.Form,
		Signatures: in.Signatures, Heirs: in.Heirs, Names: in.Names}
	for i, heir := range in.Heirs {
		if err := checkHeir(fmt.Sprintf("/heirs/%d", i), heir); err != nil {
			return nil, err
		}
	}
	for i, sheet := range in.Sheets {
		if err := checkSignedSheet(sheet, r.sys, s.cfg.PopulationOf); err != nil {
			e := *exchange.AsError(err)
			e.Pointer = fmt.Sprintf("/sheets/%d%s", i, e.Pointer)
			return nil, &e
		}
		a.Sheets = append(a.Sheets, sheet.Domain())
	}
	c, err := s.cfg.Cases.Submit(r.Context(), caseCaller(r.Request, r.sys), a)
	return created{"/api/v1/cases/" + c.ID, toCase(c)}, err
}

func checkSignedSheet(sheet api.SignedSheet, sys System, p populationOf) error {
	switch {
	case sheet.Agreed == nil:
		return bad("/agreed", "agreed is missing: list the numbers of the ticked lines, or send an empty list")
	case len(sheet.Evidence) > maxEvidence || slices.ContainsFunc(sheet.Evidence, unhashed):
		return bad("/evidence", "evidence is not a list of at most %d hashes of 64 lower-case hexadecimal digits",
			maxEvidence)
	case len(sheet.Officers) > 2:
		return bad("/officers", "officers has more than two names")
	}
	return errors.Join(sys.admits(sheet.Channel), checkDeputy(sheet.Guardian, "/guardian", p),
		checkDeputy(sheet.Agent, "/agent", p), checkDeputy(sheet.Representative, "/representative", p))
}

func (s *server) showCase(r call) (any, error) {
	c, err := s.cfg.Cases.Case(r.Context(), caseCaller(r.Request, r.sys), r.id)
	return toCase(c), err
}

func (s *server) openCases(r call) (any, error) {
	list, next, err := paged(s, r, func(p exchange.Page) ([]cases.Summary, string, error) {
		return s.cfg.Cases.Open(r.Context(), caseCaller(r.Request, r.sys), p)
	})
	return api.CasePage{Cases: list, Next: next}, err
}

func (s *server) caseProgress(r call, in cases.Lookup) (any, error) {
	if !in.Case.Valid() {
		return nil, bad("/case", "case is not a case number")
	}
	if err := in.Subject.Check(s.cfg.PopulationOf(in.Subject)); err != nil {
		err.Pointer = "/subject/id"
		return nil, err
	}
	return s.cfg.Cases.Progress(r.Context(), caseCaller(r.Request, r.sys), in)
}
