package api

import (
	"context"
	"time"

	"xinqiao/exchange"
)

// refusal returns the handler that applies do to a refusal, and responds with the end of its effect.
func refusal(do func(Authorities, context.Context, string, exchange.Refusal) (time.Time, error)) handler {
	return withBody(func(s *server, r call, in Refusal) (any, error) {
		f, err := s.refusalOf(in)
		if err != nil {
			return nil, err
		}
		until, err := do(s.cfg.Authorities, r.Context(), r.sys.Name, f)
		return Silence{Until: utc(until)}, err
	})
}

// reconsider ends a refusal: the person agrees after all.
func (s *server) reconsider(r call, in Reconsidered) (any, error) {
	f, err := s.refusalOf(in.Refusal)
	if err != nil {
		return nil, err
	}
	return Silence{}, s.cfg.Authorities.Reconsider(r.Context(), r.sys.Name, in.Officer, f)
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
