package api

import (
	"context"
	"net/http"
	"time"

	"xinqiao/exchange"
)

func (s *server) refuse(w http.ResponseWriter, r *http.Request, sys System) error {
	return s.silence(w, r, sys, s.cfg.Authorities.Refuse)
}

func (s *server) refused(w http.ResponseWriter, r *http.Request, sys System) error {
	return s.silence(w, r, sys, s.cfg.Authorities.Refused)
}

// reconsider ends a refusal: the person agrees after all.
func (s *server) reconsider(w http.ResponseWriter, r *http.Request, sys System) error {
	var in Reconsidered
	if err := s.body(w, r, &in); err != nil {
		return err
	}
	f, err := s.refusalOf(in.Refusal)
	if err != nil {
		return err
	}
	if err := s.cfg.Authorities.Reconsider(r.Context(), sys.Name, in.Officer, f); err != nil {
		return err
	}
	return reply(w, http.StatusOK, Silence{})
}

// silence reads a refusal and answers until when the person is left in peace.
func (s *server) silence(w http.ResponseWriter, r *http.Request, sys System, until func(context.Context, string, exchange.Refusal) (time.Time, error)) error {
	var in Refusal
	if err := s.body(w, r, &in); err != nil {
		return err
	}
	f, err := s.refusalOf(in)
	if err != nil {
		return err
	}
	at, err := until(r.Context(), sys.Name, f)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, Silence{Until: utc(at)})
}

func (s *server) refusalOf(in Refusal) (f exchange.Refusal, err error) {
	if !in.Provider.Valid() {
		return f, bad("/provider", "provider is not the name of a department")
	}
	if err := purposes(in.Purposes); err != nil {
		return f, err
	}
	if err := exchange.Subject(in.Subject).Check(s.cfg.PopulationOf(exchange.Subject(in.Subject))); err != nil {
		err.Pointer = "/subject/id"
		return f, err
	}
	return exchange.Refusal{Provider: in.Provider, Subject: exchange.Subject(in.Subject), Purposes: in.Purposes}, nil
}
