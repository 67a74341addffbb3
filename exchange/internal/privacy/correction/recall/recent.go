package recall

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// maxRecent is how many of each holder's recalls stay in memory. Older ones are read from the ledger again.
const maxRecent = 2048

// recent holds each holder's latest verified recalls.
type recent struct {
	mu      sync.Mutex
	version uint64    // of the last fact read
	list    []*recall // oldest first; callers share it, so it is only appended to or replaced
	dropped map[exchange.Dept]dropped
}

// dropped describes the recalls of a holder that have left memory.
type dropped struct {
	holder  exchange.Dept
	version uint64    // of the newest
	to      time.Time // the latest end of their periods
}

// all returns every holder's latest recalls, oldest first.
func (s *Service) all(ctx context.Context) ([]*recall, error) {
	c := &s.recent
	c.mu.Lock()
	defer c.mu.Unlock()
	recalls := ledger.Selection{Type: ledger.FactRecall, Grantee: exchange.Authority}
	for f, err := range s.member.Ledger.After(ctx, recalls, c.version) {
		if err != nil {
			return c.list, local.LedgerError("recall.Read", err)
		}
		r, err := s.open(ctx, f)
		if err != nil {
			return c.list, err
		}
		c.version = f.Version
		if r != nil && !slices.ContainsFunc(c.list, func(have *recall) bool { return have.id == r.id }) {
			c.add(r, s.final)
		}
	}
	return c.list, nil
}

func (s *Service) final(r *recall) bool {
	t, _, err := s.tallies.Get([]byte(r.id))
	return err == nil && t.Final
}

// add appends a recall. Beyond maxRecent it drops its holder's oldest whose responses have all been found.
func (c *recent) add(r *recall, final func(*recall) bool) {
	c.list = append(c.list, r)
	own := slices.DeleteFunc(slices.Clone(c.list), func(have *recall) bool { return have.holder != r.holder })
	old := slices.DeleteFunc(own[:max(0, len(own)-maxRecent)], func(have *recall) bool { return !final(have) })
	if len(old) == 0 {
		return
	}
	d := c.dropped[r.holder]
	d.holder = r.holder
	for _, o := range old {
		d.version = max(d.version, o.version)
		if o.To.After(d.to) {
			d.to = o.To
		}
	}
	if c.dropped == nil {
		c.dropped = map[exchange.Dept]dropped{}
	}
	c.dropped[r.holder] = d
	c.list = slices.DeleteFunc(slices.Clone(c.list), func(have *recall) bool { return slices.Contains(old, have) })
}

// first returns a recall that matches, or nil. If none in memory does, it reads the dropped ones that may.
func (s *Service) first(
	ctx context.Context, may func(dropped) bool, matches func(*recall) (bool, error),
) (*recall, error) {
	list, err := s.all(ctx)
	if err != nil {
		return nil, err
	}
	for _, r := range list {
		if ok, err := matches(r); ok || err != nil {
			return r, err
		}
	}
	s.recent.mu.Lock()
	older := slices.Collect(maps.Values(s.recent.dropped))
	s.recent.mu.Unlock()
	for _, d := range older {
		if !may(d) {
			continue
		}
		if r, err := s.firstDropped(ctx, d, matches); r != nil || err != nil {
			return r, err
		}
	}
	return nil, nil
}

func (s *Service) firstDropped(ctx context.Context, d dropped, matches func(*recall) (bool, error)) (*recall, error) {
	recalls := ledger.Selection{Type: ledger.FactRecall, Provider: d.holder, Grantee: exchange.Authority}
	for f, err := range s.member.Ledger.After(ctx, recalls, 0) {
		if err != nil || f.Version > d.version {
			return nil, local.LedgerError("recall.Read", err)
		}
		r, err := s.open(ctx, f)
		if err != nil {
			return nil, err
		}
		if r == nil {
			continue
		}
		if ok, err := matches(r); ok || err != nil {
			return r, err
		}
	}
	return nil, nil
}
