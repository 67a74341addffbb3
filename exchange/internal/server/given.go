package server

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// personSearch checks a search for what this department keeps about a person, and who makes it.
func (s *server) personSearch(in api.GivenSearch, sys System) (q exchange.GivenSearch, err error) {
	switch {
	case in.Channel != "window" && in.Channel != "authenticated":
		return q, bad("/channel", `channel is neither "window" nor "authenticated"`)
	case in.Channel == "window" && !in.Officer.Valid():
		return q, bad("/officer", "at a service counter, officer must be an operator's identifier")
	case in.Channel != "window" && in.Officer != "":
		return q, bad("/officer", "omit officer if the person has logged in themselves")
	case in.Channel == "window" && len(in.Evidence) > 0:
		return q, bad("/evidence", "omit evidence at a service counter")
	case in.Channel != "window" && (len(in.Evidence) == 0 || len(in.Evidence) > maxEvidence || slices.ContainsFunc(in.Evidence, unhashed)):
		return q, bad("/evidence",
			"a self-service request needs evidence of the login: 1 to %d hashes of 64 lower-case hexadecimal digits",
			maxEvidence)
	}
	if err := sys.admits(in.Channel); err != nil {
		return q, err
	}
	if err := in.Subject.Check(s.cfg.PopulationOf(in.Subject)); err != nil {
		err.Pointer = "/subject/id"
		return q, err
	}
	return exchange.GivenSearch{Subject: in.Subject, Channel: in.Channel, Officer: in.Officer,
		Evidence: in.Evidence}, nil
}

func (s *server) given(r call, in api.GivenSearch) (any, error) {
	q, err := s.personSearch(in, r.sys)
	if err != nil {
		return nil, err
	}
	found, err := s.cfg.Authorities.SearchConsents(r.Context(), r.sys.Name, q)
	if err != nil {
		return nil, err
	}
	out := api.GivenList{Consents: make([]api.Given, len(found))}
	for i, g := range found {
		c := api.CoveredBy(exchange.Covered{Purposes: g.Purposes, Views: g.Views})
		out.Consents[i] = api.Given{Authority: toAuthority(g.AuthorityInfo), Matter: g.Matter, Case: g.Case, Purposes: c.Purposes, Views: c.Views}
	}
	return out, nil
}

func (s *server) notice(r call, in api.ToShow) (any, error) {
	if in.Template == "" {
		in.Template = "consent"
	}
	if !exchange.ValidTemplate(in.Template) {
		return nil, bad("/template", "template is not a name of 1 to 64 letters, digits and ._-")
	}
	if err := checkCovered(&in.Covered, s.cfg.PopulationOf); err != nil {
		return nil, err
	}
	n, text, err := s.cfg.Authorities.Notice(r.Context(), r.sys.Name, in.Domain(), in.Template,
		string(language(r.Request)))
	return api.Shown{Notice: n, Text: text}, err
}
