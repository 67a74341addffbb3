package watch

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
)

// CancelAbout ends this department's watches on a subject under a case's number. Run tells their holders.
func (s *Service) CancelAbout(ctx context.Context, number exchange.Case, who exchange.Subject) error {
	for _, key := range s.possiblyUnder(number) {
		w, _, err := s.own.Get([]byte(key))
		if err != nil {
			return err
		}
		q, _ := local.ReadUnverified(w.Request) // empty if the watch has ended meanwhile
		if q.Case.Case.Key() != number.Key() || !q.Subject.Same(who) {
			continue
		}
		if err := s.end(key, exchange.WatchCancelled); err != nil {
			return err
		}
		s.markCancelled(ctx, w.ID)
	}
	return nil
}

// possiblyUnder returns the keys of the running watches that have a case's number, or do not state theirs.
func (s *Service) possiblyUnder(number exchange.Case) (keys []string) {
	wanted := number.Key()
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, w := range s.index {
		if w.system != "" && !w.ended && (w.number == "" || w.number.Key() == wanted) {
			keys = append(keys, key)
		}
	}
	return keys
}
