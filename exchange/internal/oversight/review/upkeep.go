package review

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
)

const (
	settleEvery  = time.Second
	settleWithin = 5 * time.Second
	expireEvery  = time.Hour
)

// NoteErasure queues the erasure of the access at a ledger index. Every read of a case applies the queue first.
func (c *Cases) NoteErasure(index uint64) {
	for _, set := range []*Cases{c, c.received} {
		set.erasedMu.Lock()
		set.erased = append(set.erased, index)
		set.erasedMu.Unlock()
	}
}

// ApplyErasures stores the effects of the queued erasures. It also works while the node catches up.
func (c *Cases) ApplyErasures() error {
	return errors.Join(c.storeErasures(), c.received.storeErasures())
}

func (c *Cases) storeErasures() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.load(); err != nil {
		return err
	}
	return c.applyErasures()
}

func (c *Cases) applyErasures() error {
	c.erasedMu.Lock()
	queued := c.erased
	c.erasedMu.Unlock()
	if len(queued) == 0 {
		return nil
	}
	erased := make(map[uint64]bool, len(queued))
	for _, index := range queued {
		erased[index] = true
	}
	for _, r := range c.byID {
		if slices.ContainsFunc(r.Entries, func(index uint64) bool { return erased[index] }) {
			r = r.clone()
			r.erase(erased, c.member.Clock())
			if err := c.save(r); err != nil {
				return err
			}
		}
	}
	c.erasedMu.Lock()
	defer c.erasedMu.Unlock()
	c.erased = slices.Clone(c.erased[len(queued):])
	return nil
}

// Run applies erasures, updates flags and appends commitments until ctx ends.
func (c *Cases) Run(ctx context.Context) {
	jobs.Every(ctx, c.member.Log, settleEvery, "failed to update review cases", func(ctx context.Context) error {
		if c.cfg.Ready() != nil {
			return nil
		}
		return errors.Join(c.updateFlags(ctx), c.commitVerdicts(ctx), c.received.storeErasures())
	})
}

// trySettle does some of Run's work at once, so that the officer's next page shows its result.
func (c *Cases) trySettle(ctx context.Context, work ...func(context.Context) error) {
	ctx, cancel := context.WithTimeout(ctx, settleWithin)
	defer cancel()
	for _, do := range work {
		if err := do(ctx); err != nil {
			c.member.Log.Debug("an update of review cases is left to the background", "err", err)
		}
	}
}

func (r *record) wantedFlagState() exchange.FlagState {
	switch {
	case r.Flag == "":
		return ""
	case r.State == exchange.ReviewClosed:
		return exchange.FlagClosed
	}
	return exchange.FlagInReview
}

// updateFlags tells flags that their cases were opened or closed.
func (c *Cases) updateFlags(ctx context.Context) error {
	return c.locked(func() error {
		for _, r := range c.byID {
			want := r.wantedFlagState()
			if want == r.FlagState {
				continue
			}
			err := c.cfg.Flags.SetReview(ctx, r.Flag, r.ID, want == exchange.FlagClosed)
			r = r.clone()
			r.FlagState = want
			if err == nil && r.undecided() { // the flag could grow until now
				err = c.addFlag(ctx, r)
			}
			if err != nil && !exchange.Is(err, exchange.NotFound) {
				return err
			}
			if err := c.save(r); err != nil {
				return err
			}
		}
		return nil
	})
}

func (c *Cases) expire(ctx context.Context) error {
	law, err := c.member.Law(ctx)
	if err != nil {
		return err
	}
	return c.locked(func() error {
		for id, r := range c.byID {
			if c.member.Clock().Before(c.cfg.KeptUntil(law, local.FromMillis(r.Updated))) {
				continue
			}
			if err := c.table.Delete([]byte(id)); err != nil {
				return err
			}
			delete(c.byID, id)
		}
		return nil
	})
}
