package server

import (
	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

func (s *server) issue(r call, f exchange.LicenceForm) (any, error) {
	if err := f.Check(s.cfg.PopulationOf(f.Subject)); err != nil {
		return nil, err
	}
	return s.cfg.Licences.IssueLicence(r.Context(), r.sys.Name, f)
}

func (s *server) change(r call, c exchange.LicenceChange) (any, error) {
	if err := c.Check(); err != nil {
		return nil, err
	}
	return s.cfg.Licences.ChangeLicence(r.Context(), r.sys.Name, c)
}

func (s *server) licence(r call, in api.LicenceSearch) (any, error) {
	if _, err := exchange.ParseECertID(in.ID); err != nil {
		err.Pointer = "/id"
		return nil, err
	}
	return s.cfg.Licences.Licence(r.Context(), in.ID)
}

func (s *server) lapsed(r call) (any, error) {
	list, next, err := paged(s, r, func(p exchange.Page) ([]exchange.Lapsed, string, error) {
		return s.cfg.Licences.Lapsed(r.Context(), r.sys.Name, p)
	})
	return api.LapsedPage{Lapsed: append([]exchange.Lapsed{}, list...), Next: next}, err
}
