package server

import (
	"context"

	"xinqiao/exchange"
)

// CaseNames keeps a calling system from going around a case in which a party's name is not cleared.
type CaseNames interface {
	// CheckRequest refuses a request about the party under the number of such a case.
	CheckRequest(number exchange.Case, who exchange.Subject) error
	// CheckResponse refuses a read of a response that such a case holds back.
	CheckResponse(ctx context.Context, id string) error
}

func (s *server) checkRequest(q exchange.Question) error {
	if s.cfg.CaseNames == nil {
		return nil
	}
	return s.cfg.CaseNames.CheckRequest(q.Case, q.Subject)
}

func (s *server) checkResponse(ctx context.Context, id string) error {
	if s.cfg.CaseNames == nil {
		return nil
	}
	return s.cfg.CaseNames.CheckResponse(ctx, id)
}
