package api

import (
	"context"
	"net/http"

	"xinqiao/exchange"
)

// Feedback resolves the references of events about complaints and follow-ups.
type Feedback interface {
	// Notice audits the read.
	Notice(ctx context.Context, system, id string) (exchange.FeedbackNotice, error)
}

func (s *server) feedback(w http.ResponseWriter, r *http.Request, sys System) error {
	if s.cfg.Feedback == nil || sys.Unit != "" {
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "there is no such complaint or follow-up", Hint: "use a system of the service centre that has no unit"}
	}
	id, err := pathID(r)
	if err != nil {
		return err
	}
	n, err := s.cfg.Feedback.Notice(r.Context(), sys.Name, id)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, n)
}
