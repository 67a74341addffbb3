package server

import (
	"context"

	"xinqiao/exchange"
)

// Feedback resolves the references of events about complaints and follow-ups.
type Feedback interface {
	// Notice audits the read.
	Notice(ctx context.Context, system, id string) (exchange.FeedbackNotice, error)
}

func (s *server) feedback(r call) (any, error) {
	if s.cfg.Feedback == nil || r.sys.Unit != "" {
		return nil, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "there is no such complaint or follow-up", Hint: "use a system of the service centre that has no unit"}
	}
	return s.cfg.Feedback.Notice(r.Context(), r.sys.Name, r.id)
}
