package api

import (
	"net/http"

	"xinqiao/exchange"
)

func (s *server) issue(w http.ResponseWriter, r *http.Request, sys System) error {
	var f exchange.LicenceForm
	if err := s.body(w, r, &f); err != nil {
		return err
	}
	if err := f.Check(s.cfg.PopulationOf(f.Subject)); err != nil {
		return err
	}
	l, err := s.cfg.Licences.IssueLicence(r.Context(), sys.Name, f)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, l)
}

func (s *server) change(w http.ResponseWriter, r *http.Request, sys System) error {
	var c exchange.LicenceChange
	if err := s.body(w, r, &c); err != nil {
		return err
	}
	if err := c.Check(); err != nil {
		return err
	}
	l, err := s.cfg.Licences.ChangeLicence(r.Context(), sys.Name, c)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, l)
}

func (s *server) licence(w http.ResponseWriter, r *http.Request, _ System) error {
	var in LicenceSearch
	if err := s.body(w, r, &in); err != nil {
		return err
	}
	if _, err := exchange.ParseECertID(in.ID); err != nil {
		err.Pointer = "/id"
		return err
	}
	l, err := s.cfg.Licences.Licence(r.Context(), in.ID)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, l)
}

func (s *server) lapsed(w http.ResponseWriter, r *http.Request, sys System) error {
	list, next, err := paged(s, r, sys, func(p exchange.Page) ([]exchange.Lapsed, string, error) {
		return s.cfg.Licences.Lapsed(r.Context(), sys.Name, p)
	})
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, LapsedPage{Lapsed: append([]exchange.Lapsed{}, list...), Next: next})
}
