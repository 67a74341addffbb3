package casework

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/impact"
)

// maxCounted bounds the open cases that CountOpen reads, because each has to be decrypted.
const maxCounted = 2000

// CountOpen sets the number of open cases in the uses that are matters. With more than maxCounted, it counts the
// oldest.
func (s *Service) CountOpen(ctx context.Context, uses []impact.Use) error {
	if !slices.ContainsFunc(uses, func(u impact.Use) bool { return u.Kind == impact.Matter }) {
		return nil
	}
	ids, err := s.store.OpenIDs(maxCounted)
	if err != nil {
		return err
	}
	open := map[exchange.Matter]int{}
	for _, id := range ids {
		r, found, err := s.store.Cases.Get(id[:])
		if err := errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		if found {
			open[r.Matter.Matter]++
		}
	}
	for i, u := range uses {
		if u.Kind == impact.Matter {
			uses[i].OpenCases = open[exchange.Matter(u.ID)]
		}
	}
	return nil
}
