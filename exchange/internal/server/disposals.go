package server

import (
	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

func (s *server) overdue(r call) (any, error) {
	list, next, err := paged(s, r, func(p exchange.Page) ([]exchange.Overdue, string, error) {
		return s.cfg.Disposals.Overdue(r.Context(), p)
	})
	return api.OverduePage{Overdue: append([]exchange.Overdue{}, list...), Next: next}, err
}

func (s *server) dispose(r call, f exchange.DisposalForm) (any, error) {
	if err := f.Check(); err != nil {
		return nil, err
	}
	out, err := s.cfg.Disposals.Dispose(r.Context(), r.sys.Name, f)
	return exchange.Certified{By: utc(out.By)}, err
}
