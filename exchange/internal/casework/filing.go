package casework

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
)

// A Filing lists what one reader may put into the certificate of a case. The broker still checks each response.
type Filing struct {
	Number    exchange.Case
	System    string           // that has requested the responses
	Reader    exchange.Viewing // for the audited read
	Responses []string         // ids of this department's own exchanges, also those that were corrected
	Withheld  int              // responses that the case hides from this reader
}

// Filing returns the responses of an open case that a calling system may read.
func (s *Service) Filing(ctx context.Context, by cases.Caller, id string) (Filing, error) {
	r, err := s.store.get(by, id)
	if err != nil {
		return Filing{}, err
	}
	f, err := s.filing(ctx, r, func(n *need, _ *exchange.Answer) (bool, error) {
		locked, err := s.lockedOut(ctx, r, n)
		return !locked, err
	})
	f.Reader = exchange.Viewing{Sight: exchange.BySystem, By: by.System}
	return f, err
}

func (s *Service) filing(ctx context.Context, r *record, mayRead func(*need, *exchange.Answer) (bool, error)) (
	Filing, error) {
	if r.State != cases.Open {
		return Filing{}, conflict("download the certificate after the submission and before the closing",
			"only an open case has materials that can be read")
	}
	got, err := s.read(ctx, r)
	if err != nil {
		return Filing{}, err
	}
	f := Filing{Number: r.Number, System: r.System}
	for i := range r.Needs {
		n := &r.Needs[i]
		if n.Exchange == "" || n.Status == cases.Denied || slices.Contains(f.Responses, n.Exchange) {
			continue
		}
		permitted, err := mayRead(n, got.of(n))
		if err != nil {
			return Filing{}, err
		}
		if permitted && !r.nameOf(n.Party).failed() && !r.heldBack(n) {
			f.Responses = append(f.Responses, n.Exchange)
		} else {
			f.Withheld++
		}
	}
	return f, nil
}
