package server

import (
	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

func (s *server) corrections(r call) (any, error) {
	list, next, err := paged(s, r, func(p exchange.Page) ([]exchange.Correction, string, error) {
		return s.cfg.Corrections.Corrections(r.Context(), p)
	})
	return api.CorrectionPage{Corrections: append([]exchange.Correction{}, list...), Next: next}, err
}

func (s *server) correct(r call, f exchange.CorrectionForm) (any, error) {
	if err := f.Check(); err != nil {
		return nil, err
	}
	return s.cfg.Corrections.FileCorrection(r.Context(), r.sys.Name, f)
}

func (s *server) rule(r call, in exchange.CorrectionRuling) (any, error) {
	if err := in.Check(); err != nil {
		return nil, err
	}
	return s.cfg.Corrections.AnswerCorrection(r.Context(), r.sys.Name, r.id, in)
}
