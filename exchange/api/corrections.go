package api

import (
	"net/http"

	"xinqiao/exchange"
)

func (s *server) corrections(w http.ResponseWriter, r *http.Request, sys System) error {
	list, next, err := paged(s, r, sys, func(p exchange.Page) ([]exchange.Correction, string, error) {
		return s.cfg.Corrections.Corrections(r.Context(), p)
	})
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, CorrectionPage{Corrections: append([]exchange.Correction{}, list...), Next: next})
}

func (s *server) correct(w http.ResponseWriter, r *http.Request, sys System) error {
	var f exchange.CorrectionForm
	if err := s.body(w, r, &f); err != nil {
		return err
	}
	if err := f.Check(); err != nil {
		return err
	}
	c, err := s.cfg.Corrections.FileCorrection(r.Context(), sys.Name, f)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, c)
}

func (s *server) rule(w http.ResponseWriter, r *http.Request, sys System) error {
	id, err := pathID(r)
	if err != nil {
		return err
	}
	var in exchange.CorrectionRuling
	if err := s.body(w, r, &in); err != nil {
		return err
	}
	if err := in.Check(); err != nil {
		return err
	}
	c, err := s.cfg.Corrections.AnswerCorrection(r.Context(), sys.Name, id, in)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, c)
}
