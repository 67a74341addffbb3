package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/supply/lookup"
)

// ErrResting reports a source that was not asked: it has not answered for a while, or
// too many questions wait for it already.
var ErrResting error = &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource,
	Msg:  "the source does not keep up and is left alone for a moment",
	Hint: "retry later with the same idempotency key"}

// Each item of a source has its own bounds, so that one that is slow takes neither the
// source's connections nor this node's time from the others.
const (
	defaultRunning = 4   // others use the source as well
	defaultWaiting = 128 // so that half of all places hold the 64 requests that one department can send at once
	maxRunning     = 256
	maxWaiting     = 4096
	tolerated      = 3 // failures in a row
	restFor        = 10 * time.Second
)

// Concurrency bounds the lookups of one item. A lookup beyond the bounds is refused at once.
type Concurrency struct {
	// Running is how many lookups the source gets at once. The default is 4.
	Running *int `yaml:"running,omitempty"`
	// Waiting is how many more may wait. The default is 128, or three times Running if that is more.
	Waiting *int `yaml:"waiting,omitempty"`
	// PerRequester is how many of them all may be one department's. The default is half.
	PerRequester *int `yaml:"per_requester,omitempty"`
}

// bounds is a Concurrency with its defaults.
type bounds struct{ running, waiting, perRequester int }

// bounds validates c, which may be nil.
func (c *Concurrency) bounds() (b bounds, err error) {
	c = cmp.Or(c, &Concurrency{})
	b.running = *cmp.Or(c.Running, new(defaultRunning))
	b.waiting = *cmp.Or(c.Waiting, new(max(defaultWaiting, 3*b.running)))
	all := b.running + b.waiting
	b.perRequester = *cmp.Or(c.PerRequester, new((all+1)/2))
	switch {
	case b.running < 1 || b.running > maxRunning:
		return b, fmt.Errorf("concurrency.running must be between 1 and %d", maxRunning)
	case b.waiting < 0 || b.waiting > maxWaiting:
		return b, fmt.Errorf("concurrency.waiting must be between 0 and %d", maxWaiting)
	case b.perRequester < 1 || b.perRequester > all:
		return b, fmt.Errorf("concurrency.per_requester must be between 1 and %d, the sum of running and waiting", all)
	}
	return b, nil
}

// running returns how many lookups of the items may run at once.
func running(items []*mapping) (n int) {
	for _, item := range items {
		n += item.bounds.running
	}
	return n
}

// guard stands before one item of a source.
type guard struct {
	places *fair.Pool // one is taken by each question in progress
	bounds bounds

	mu     sync.Mutex // protects what follows
	asked  int        // in progress or waiting
	by     map[exchange.Dept]int
	failed int       // in a row
	until  time.Time // nobody asks before
}

// newPlaces returns the places of an item's lookups. A free one goes to the waiting requester that has the fewest.
func newPlaces(b bounds) *fair.Pool {
	return fair.NewPool(fair.Limits{Places: b.running, Share: b.running, Waiting: math.MaxInt}) // guards bound the queue
}

func newGuard(places *fair.Pool, b bounds) guard {
	return guard{places: places, bounds: b, by: map[exchange.Dept]int{}}
}

// pass runs ask within the time given, unless the source rests. It waits for its turn no longer than that time again.
func (g *guard) pass(caller context.Context, by exchange.Dept, within time.Duration, clock func() time.Time, ask func(context.Context) error) (err error) {
	admitted, trial := g.enter(by, clock())
	if !admitted {
		return ErrResting
	}
	sent := false
	defer func() { // a driver that panics takes no place with it
		telling := sent && caller.Err() == nil // otherwise the error says nothing about the source
		g.leave(by, clock(), trial, telling && answered(err), telling && !answered(err))
	}()
	place, err := g.places.Acquire(caller, string(by), within)
	if errors.Is(err, fair.ErrFull) {
		return fmt.Errorf("waited %v behind other lookups; see concurrency: %w", within, context.DeadlineExceeded)
	} else if err != nil {
		return err
	}
	defer place.Release()
	sent = true
	ctx, cancel := context.WithTimeout(caller, within)
	defer cancel()
	err = ask(ctx)
	if err != nil && caller.Err() == nil && ctx.Err() != nil {
		return fmt.Errorf("no answer within %v: %w", within, err)
	}
	return err
}

// enter lets one question through after each rest, until one is answered. That one is a trial.
func (g *guard) enter(by exchange.Dept, now time.Time) (admitted, trial bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.asked >= g.bounds.running+g.bounds.waiting || g.by[by] >= g.bounds.perRequester || now.Before(g.until) {
		return false, false
	}
	trial = g.failed >= tolerated
	if trial {
		g.until = now.Add(restFor)
	}
	g.asked++
	g.by[by]++
	return true, trial
}

func (g *guard) leave(by exchange.Dept, now time.Time, trial, answered, failed bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.asked--
	if g.by[by]--; g.by[by] == 0 {
		delete(g.by, by)
	}
	switch {
	case answered:
		g.failed, g.until = 0, time.Time{}
	case failed:
		if g.failed++; g.failed >= tolerated {
			g.until = now.Add(restFor)
		}
	case trial:
		g.until = time.Time{} // who was let through has gone, and the next one tries
	}
}

// answered reports whether the source has said something, right or wrong.
func answered(err error) bool {
	for _, said := range []error{ErrNoRecord, ErrAmbiguous, ErrMapping, ErrAnswer, ErrMismatch, ErrQuarantined,
		ErrIncomplete, ErrTooManyRows, ErrIndexing, ErrHeld, lookup.ErrName} {
		if errors.Is(err, said) {
			return true
		}
	}
	return err == nil
}
