package recovery

import (
	"context"
	"maps"
	"slices"

	"xinqiao/exchange"
)

// Missing returns the members that have not returned their part since a restore, in order of name. Call it before
// reading what they return. It fails with an Unavailable error while the node cannot tell yet.
func (s *Service) Missing(ctx context.Context) (exchange.Missing, error) {
	if err := s.AwaitCheck(); err != nil {
		return exchange.Missing{}, err
	}
	awaited, err := s.awaitedMembers(ctx)
	if err != nil {
		return exchange.Missing{}, err
	}
	state, err := s.State() // second, because a member is stored as removed before it stops being awaited
	removed := slices.DeleteFunc(state.Removed, func(d exchange.Dept) bool { return slices.Contains(awaited, d) })
	return exchange.Missing{Awaited: awaited, Removed: removed}, err
}

// CheckReturned fails with an Unavailable error while a member is awaited. Call it before reading a detail of an access
// with that member, if its absence would be taken as final.
func (s *Service) CheckReturned(ctx context.Context, dept exchange.Dept) error {
	m, err := s.Missing(ctx)
	if err != nil || !slices.Contains(m.Awaited, dept) {
		return err
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeIndexing, Op: "broker.Recover",
		Msg:  "this node was restored, and is waiting for the details of newer accesses from " + string(dept),
		Hint: "retry shortly"}
}

// awaitedMembers gives the first attempt a moment to finish, so that it seldom names a member that is running.
func (s *Service) awaitedMembers(ctx context.Context) ([]exchange.Dept, error) {
	if _, pending, err := s.marker.Get([]byte(markerKey)); err != nil || !pending {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, awaitWithin)
	defer cancel()
	select {
	case <-s.attempted:
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.awaited == nil {
		return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeIndexing, Op: "broker.Recover",
			Msg:  "this node was restored, and is still fetching the details of newer accesses from other departments",
			Hint: "retry shortly"}
	}
	return slices.Sorted(maps.Keys(s.awaited)), nil
}

// expect notes whom the recovery is about to ask.
func (s *Service) expect(depts []exchange.Dept) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.awaited != nil {
		return
	}
	s.awaited = map[exchange.Dept]bool{}
	for _, dept := range depts {
		s.awaited[dept] = true
	}
}

// giveUp notes that a department was removed before it returned its part.
func (s *Service) giveUp(dept exchange.Dept) error {
	return s.Update(func(state *State) {
		state.Removed = append(state.Removed, dept)
		slices.Sort(state.Removed)
		state.Removed = slices.Compact(state.Removed)
	})
}
