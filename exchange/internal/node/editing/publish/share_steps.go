package publish

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// compactEvery is the least number of steps that shareSteps reads between two compactions.
const compactEvery = 4096

// shareSteps holds the steps of the share requests that a node lists. It reads each from the ledger once.
type shareSteps struct {
	mu       sync.Mutex
	version  uint64 // of the last step read
	steps    []shareStep
	retained int // how many the last compaction left
}

type shareStep struct {
	fact   *ledger.Fact
	wanted *authority.Grant // of a first step
	grant  string           // the key of the grant that the step is about, if nobody applied for it
}

// complete adds the grants and steps to a snapshot, except those to skip. A step that stays keeps the grant that it is
// about. open has the items without conditions.
func (c *shareSteps) complete(ctx context.Context, l *ledger.Ledger, s governance.ShareSnapshot, open map[heldItem]bool,
	skip func(*ledger.Fact) bool) (governance.ShareSnapshot, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for f, err := range l.After(ctx, ledger.Selection{Type: ledger.FactStep}, c.version) {
		if err == nil {
			err = c.add(ctx, l, f)
		}
		if err == nil && len(c.steps) >= c.retained+max(compactEvery, c.retained/2) {
			err = c.compact(ctx, l, s, open)
		}
		if err != nil {
			return s, err
		}
	}
	s, _, err := c.snapshot(ctx, l, s, open, skip)
	return s, err
}

func (c *shareSteps) add(ctx context.Context, l *ledger.Ledger, f *ledger.Fact) error {
	decoded, err := authority.DecodeStep(f.Content)
	if err != nil { // its author may have written anything
		c.version = f.Version
		return nil
	}
	step := shareStep{fact: f}
	if decoded.Kind == authority.StepRequest {
		step.wanted = decoded.Wanted
	}
	err = l.Read(ctx, func(v *ledger.View) error {
		step.grant = v.Fact(ledger.FactGrant, ledger.ID(decoded.Request).String()).Ref().Key
		return nil
	})
	if err == nil {
		c.steps = append(c.steps, step)
		c.version = f.Version
	}
	return err
}

// compact drops the steps that need not be listed any more.
func (c *shareSteps) compact(ctx context.Context, l *ledger.Ledger, s governance.ShareSnapshot,
	open map[heldItem]bool) error {
	s, now, err := c.snapshot(ctx, l, s, open, func(*ledger.Fact) bool { return false })
	if err != nil {
		return err
	}
	keep, err := s.Retained(now)
	if err != nil {
		return err
	}
	var kept []shareStep
	for i, step := range c.steps {
		if keep[i] {
			kept = append(kept, step)
		}
	}
	c.steps = kept
	c.retained = len(kept)
	return nil
}

func (c *shareSteps) snapshot(ctx context.Context, l *ledger.Ledger, s governance.ShareSnapshot, open map[heldItem]bool,
	skip func(*ledger.Fact) bool) (_ governance.ShareSnapshot, now time.Time, err error) {
	steps := slices.DeleteFunc(slices.Clone(c.steps), func(step shareStep) bool { return skip(step.fact) })
	var grants, ofSteps []*ledger.Fact
	err = l.Read(ctx, func(v *ledger.View) error {
		now = v.Now()
		grants, ofSteps = v.AllGrants(), nil
		for _, step := range steps {
			if step.grant != "" { // its story goes on after it was withdrawn
				ofSteps = append(ofSteps, v.Fact(ledger.FactGrant, step.grant))
			}
		}
		return nil
	})
	if err != nil {
		return s, now, err
	}
	grants = append(slices.DeleteFunc(grants, skip), ofSteps...)
	slices.SortFunc(grants, func(a, b *ledger.Fact) int { return strings.Compare(a.Key, b.Key) })
	grants = slices.CompactFunc(grants, func(a, b *ledger.Fact) bool { return a.Key == b.Key })
	for _, f := range grants {
		if _, ok := decision.GrantOf(f); ok {
			s.Grants = append(s.Grants, governance.SnapshotGrant{Content: f.Content, By: f.Author,
				Active: f.Active && (f.NotAfter == 0 || now.Unix() < f.NotAfter)})
		}
	}
	for _, step := range steps {
		s.Steps = append(s.Steps, governance.SnapshotStep{Content: step.fact.Content, By: step.fact.Author,
			At: step.fact.Time, Unconditional: step.wanted != nil && unconditional(*step.wanted, open)})
	}
	return s, now, nil
}
