package server

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// refusal returns the handler that applies do to a refusal, and responds with the end of its effect.
func refusal(do func(Authorities, context.Context, string, exchange.Refusal) (time.Time, error)) handler {
	return withBody(func(s *server, r call, in exchange.Refusal) (any, error) {
		if err := s.checkRefusal(in); err != nil {
			return nil, err
		}
		until, err := do(s.cfg.Authorities, r.Context(), r.sys.Name, in)
		return api.Silence{Until: utc(until)}, err
	})
}

// reconsider ends a refusal: the person agrees after all.
func (s *server) reconsider(r call, in api.Reconsidered) (any, error) {
	if err := s.checkRefusal(in.Refusal); err != nil {
		return nil, err
	}
	return api.Silence{}, s.cfg.Authorities.Reconsider(r.Context(), r.sys.Name, in.Officer, in.Refusal)
}

func (s *server) checkRefusal(in exchange.Refusal) error {
	if !in.Provider.Valid() {
		return bad("/provider", "provider is not the name of a department")
	}
	if err := purposes(in.Purposes); err != nil {
		return err
	}
	if err := in.Subject.Check(s.cfg.PopulationOf(in.Subject)); err != nil {
		err.Pointer = "/subject/id"
		return err
	}
	return nil
}
