package watch

import (
	"context"
	"strings"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// No entry names a cancelled watch, so a restored node asks the other party whether each watch still exists.

// MarkRestored has Run check every watch with its other party before it reports another change.
func (s *Service) MarkRestored() error {
	if !s.party.Ledger.Enabled(ledger.FeatureWatchChecks) {
		return nil
	}
	keys, err := s.own.Keys()
	for i := 0; i < len(keys) && err == nil; i++ {
		err = s.setUnchecked(string(keys[i]), true)
	}
	return err
}

func (s *Service) setUnchecked(key string, unchecked bool) error {
	if strings.HasPrefix(key, heldPrefix) {
		return s.updateHeld(key, func(w *held) bool { w.Unchecked = unchecked; return true })
	}
	defer s.lock(key)()
	w, known, err := s.own.Get([]byte(key))
	if err != nil || !known {
		return err
	}
	w.Unchecked = unchecked && w.State == exchange.WatchActive
	return s.putOwn(w, nil)
}

// check ends a restored watch that its other party no longer has.
func (s *Service) check(ctx context.Context, peer exchange.Dept, key string) error {
	s.mu.Lock()
	unchecked := s.index[key] != nil && s.index[key].unchecked
	s.mu.Unlock()
	if !unchecked {
		return nil
	}
	m := message{ID: ledger.ID([]byte(key[1:])), Check: ownPrefix}
	end := func() error { return s.close(ctx, key) }
	if strings.HasPrefix(key, ownPrefix) {
		m.Check, end = heldPrefix, func() error { return s.end(key, exchange.WatchCancelled) }
	}
	_, err := s.send(ctx, peer, m)
	if exchange.Is(err, exchange.NotFound) {
		err = end()
	}
	if err != nil {
		return err
	}
	return s.setUnchecked(key, false)
}

// serveCheck fails unless this node has a running watch with the department.
func (s *Service) serveCheck(from exchange.Dept, m message) error {
	key := ownKey(m.ID)
	if m.Check == heldPrefix {
		key = heldKey(from, m.ID)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if w := s.index[key]; w == nil || w.peer != from || w.ended {
		return errNoWatch()
	}
	return nil
}
