package correction

import (
	"context"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

func correctionEvent(t exchange.EventType, id, key string) event.Draft {
	return event.Draft{Type: t, Ref: id, Key: key, Audience: event.Audience{Scope: "correction"}}
}

// eventsOf returns the events of a message that was received about the access with this body.
func (s *Service) eventsOf(id ledger.ID, w Message, body ledger.Body) ([]event.Draft, error) {
	key := strconv.FormatInt(w.At, 10) // a holder can correct one field more than once
	if w.State == exchange.CorrectionAsked {
		return []event.Draft{correctionEvent(exchange.EventCorrectionFiled, id.String(), key)}, nil
	}
	drafts := []event.Draft{correctionEvent(exchange.EventCorrectionAnswered, id.String(), key)}
	if w.State != exchange.CorrectionDone {
		return drafts, nil
	}
	q, err := local.ReadUnverified(body.Request)
	if err != nil {
		return nil, err
	}
	asker, err := s.member.Asker(q.ID)
	corrected := event.Draft{Type: exchange.EventExchangeCorrected, Ref: q.ID.String(),
		Key:      key + " " + string(w.Field),
		Audience: asker}
	return append(drafts, corrected), err
}

// OverdueEvents returns the scanner that reports, at both parties, each correction that misses its deadline.
func (s *Service) OverdueEvents() event.Scanner {
	return event.Scanner{Name: "corrections", List: func(ctx context.Context, found func(event.Cause)) error {
		list, err := s.unanswered(ctx)
		for _, c := range list {
			ours := c.Holder == s.member.Self || c.Requester == s.member.Self
			if ours && c.State == exchange.CorrectionAsked && !s.member.Clock().Before(c.Due) {
				found(event.Cause{Key: c.ID, At: c.Due, Describe: func() (event.Draft, error) {
					return correctionEvent(exchange.EventCorrectionOverdue, c.ID, "overdue"), nil
				}})
			}
		}
		return err
	}}
}
