package match

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/matches"
)

// summary returns a match without its counts. For a small roll they are the whole result.
func (s *Service) summary(r *record) matches.Match {
	m := r.Match
	m.Counts = nil
	m.Confirmation = nil
	m.Signed = []exchange.Operator{}
	for _, signature := range r.Signatures {
		if r.State != matches.Prepared || !s.expired(signature) {
			m.Signed = append(m.Signed, signature.By)
		}
	}
	return m
}

// view adds the counts while the result may be read, and otherwise the cause.
func (s *Service) view(ctx context.Context, r *record) (matches.Match, error) {
	m := s.summary(r)
	if r.State != matches.Done {
		return m, nil
	}
	a, err := s.result(ctx, r)
	if isFinal(err) {
		m.Problem = problemOf(err)
		return m, nil
	} else if err != nil {
		return m, err
	}
	m.Counts = r.Counts
	m.Confirmation = r.Confirmation
	m.Recalled, err = s.cfg.Recalled(ctx, a)
	return m, err
}

// Get returns one of a caller's matches.
func (s *Service) Get(ctx context.Context, by matches.Caller, id string) (matches.Match, error) {
	r, err := s.find(by, id)
	if err != nil {
		return matches.Match{}, err
	}
	return s.view(ctx, r)
}

// List returns a caller's matches, newest first, without their counts.
func (s *Service) List(_ context.Context, by matches.Caller) ([]matches.Match, error) {
	prefix, err := s.keyOf(by, "")
	if err != nil {
		return nil, err
	}
	var keys [][]byte
	if err := eachWithPrefix(s.matches.Raw(), prefix, func(key []byte) { keys = append(keys, key) }); err != nil {
		return nil, err
	}
	list := []matches.Match{}
	for _, key := range keys {
		if r, err := s.load(key); err == nil {
			list = append(list, s.summary(r))
		} else if err != ErrNoMatch {
			return nil, err
		}
	}
	slices.SortFunc(list, func(a, b matches.Match) int { return b.Created.Compare(a.Created) })
	return list, nil
}
