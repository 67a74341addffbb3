package api

import (
	"net/http"

	"xinqiao/exchange"
)

func (s *server) overdue(w http.ResponseWriter, r *http.Request, sys System) error {
	list, next, err := paged(s, r, sys, func(p exchange.Page) ([]exchange.Overdue, string, error) {
		return s.cfg.Disposals.Overdue(r.Context(), p)
	})
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, OverduePage{Overdue: append([]exchange.Overdue{}, list...), Next: next})
}

func (s *server) dispose(w http.ResponseWriter, r *http.Request, sys System) error {
	var f exchange.DisposalForm
	if err := s.body(w, r, &f); err != nil {
		return err
	}
	if err := f.Check(); err != nil {
		return err
	}
	out, err := s.cfg.Disposals.Dispose(r.Context(), sys.Name, f)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, exchange.Certified{By: utc(out.By)})
}
