package watch

import (
	"context"
	"errors"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/ledger"
)

// The holder cannot see on the ledger that a watch was cancelled, so a restored node asks the other party whether each
// watch still exists. The requester also marks its cancellations.
const cancelTopic = "unwatch"

// markCancelled only logs a failure, because a cancellation needs no quorum.
func (s *Service) markCancelled(ctx context.Context, id ledger.ID) {
	if err := s.member.Mark(ctx, lifecycle.Mark{Topic: cancelTopic, ID: id}); err != nil {
		s.member.Log.Warn("failed to mark a cancelled watch on the ledger", "watch", id.String(), "err", err)
		s.member.Trace(ctx)
	}
}

func (s *Service) reconcile(_ context.Context, restore lifecycle.Restore) ([]string, error) {
	return nil, errors.Join(restore.Replay(cancelTopic, s.repeatCancellation), restore.Replay(createdTopic,
		s.announceLost),
		s.MarkRestored(), s.queueChecks())
}

// repeatCancellation ends a restored watch. For a lost one it stores a record without a system, which refuses a retry.
func (s *Service) repeatCancellation(mark lifecycle.Mark) error {
	key := ownKey(mark.ID)
	if _, known, err := s.own.Get([]byte(key)); err != nil {
		return err
	} else if known {
		return s.end(key, exchange.WatchCancelled)
	}
	return s.putOwn(own{ID: mark.ID, State: exchange.WatchCancelled, Ended: s.member.Clock().UnixMilli()}, nil)
}

// MarkRestored has Run check every watch with its other party before it reports another change.
func (s *Service) MarkRestored() error {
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
	if err := s.endIfUnknown(ctx, peer, key, exchange.WatchCancelled); err != nil {
		return err
	}
	return s.setUnchecked(key, false)
}

// endIfUnknown asks the other party about a watch, and ends it if that party does not have it. state is the one that a
// watch of this department then gets.
func (s *Service) endIfUnknown(ctx context.Context, peer exchange.Dept, key string, state exchange.WatchState) error {
	m := message{ID: idOf(key), Check: ownPrefix}
	end := func() error { return s.close(ctx, key) }
	if strings.HasPrefix(key, ownPrefix) {
		m.Check, end = heldPrefix, func() error { return s.end(key, state) }
	}
	_, err := s.send(ctx, peer, m)
	if exchange.Is(err, exchange.NotFound) {
		return end()
	}
	return err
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
