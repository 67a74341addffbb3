package casework

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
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
	r, err := s.store.Get(by, id)
	if err != nil {
		return Filing{}, err
	}
	f, err := s.FilingFor(ctx, r, func(n *casefile.Need, _ *exchange.Answer) (bool, error) {
		locked, err := s.lockedOut(ctx, r, n)
		return !locked, err
	})
	f.Reader = exchange.Viewing{Sight: exchange.BySystem, By: by.System}
	return f, err
}

// FilingFor returns the responses of an open case that mayRead permits. The caller sets the Reader.
func (s *Service) FilingFor(ctx context.Context, r *casefile.Record,
	mayRead func(*casefile.Need, *exchange.Answer) (bool, error)) (Filing, error) {
	if r.State != cases.Open {
		return Filing{}, casefile.Conflict("download the certificate after the submission and before the closing",
			"only an open case has materials that can be read")
	}
	got, err := s.Read(ctx, r)
	if err != nil {
		return Filing{}, err
	}
	f := Filing{Number: r.Number, System: r.System}
	for i := range r.Needs {
		n := &r.Needs[i]
		if n.Exchange == "" || n.Status == cases.Denied || slices.Contains(f.Responses, n.Exchange) {
			continue
		}
		permitted, err := mayRead(n, got.Of(n))
		if err != nil {
			return Filing{}, err
		}
		if permitted && !r.NameOf(n.Party).Failed() && !r.HeldBack(n) {
			f.Responses = append(f.Responses, n.Exchange)
		} else {
			f.Withheld++
		}
	}
	return f, nil
}
