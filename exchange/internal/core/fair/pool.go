// Package fair divides what a node has in limited supply among its callers, so that trouble stays with its cause.
//
// A [Pool] divides places for concurrent work, and [Denials] a holder's quota of recorded denials. A [Gate] lets a
// system that exceeds its share give way to the others. A [Monitor] remembers who has reached a limit.
package fair

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// ErrFull means that a caller got no place.
var ErrFull = errors.New("no place is free")

// minWaiting is how many requests of each caller may wait, however many the other callers have queued.
const minWaiting = 8

// Limits are the bounds of a Pool. The zero value admits nobody.
type Limits struct {
	Places   int // of all callers together
	Share    int // the most places of one caller
	Reserved int // places that a caller gets even while Places are taken
	Waiting  int // requests of all callers that may wait; with zero, none waits
}

// A Pool hands out places. A place that becomes free goes to the waiting caller that holds the fewest. It is safe for
// concurrent use.
type Pool struct {
	limits Limits

	mu      sync.Mutex // protects the fields below
	taken   int
	waiting int
	arrived uint64             // requests that have had to wait
	callers map[string]*caller // those that hold a place or wait
}

type caller struct {
	name  string
	held  int
	queue []*waiter
}

type waiter struct {
	number  uint64 // in order of arrival
	granted chan struct{}
}

// A Place is what a caller holds until it calls Release, once. The zero Place holds nothing.
type Place struct {
	// Last is set if it completes the caller's share.
	Last bool
	// Excess is set if the caller's share was taken when it asked for this place.
	Excess bool

	pool   *Pool
	caller *caller
}

// NewPool returns a pool whose places are all free.
func NewPool(l Limits) *Pool { return &Pool{limits: l, callers: map[string]*caller{}} }

// Acquire takes a place for a caller, and waits for one no longer than wait. The error is ErrFull or that of ctx.
func (p *Pool) Acquire(ctx context.Context, name string, wait time.Duration) (Place, error) {
	place, w, err := p.enter(name)
	if w == nil {
		return place, err
	}
	select {
	case <-w.granted:
		return place, nil
	case <-time.After(wait):
		err = ErrFull
	case <-ctx.Done():
		err = ctx.Err()
	}
	if !p.leaveQueue(place.caller, w) { // the place came at the same moment
		place.Release()
	}
	return Place{}, err
}

// enter takes a place, or else queues the request.
func (p *Pool) enter(name string) (Place, *waiter, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.callers[name]
	if c == nil {
		c = &caller{name: name}
	}
	place := Place{Last: c.held+1 >= p.limits.Share, Excess: c.held >= p.limits.Share, pool: p, caller: c}
	if p.hasRoomFor(c) {
		p.callers[name] = c
		p.taken++
		c.held++
		return place, nil, nil
	}
	if p.limits.Waiting == 0 || p.waiting >= p.limits.Waiting && len(c.queue) >= minWaiting {
		return Place{}, nil, ErrFull
	}
	p.callers[name] = c
	p.waiting++
	p.arrived++
	w := &waiter{number: p.arrived, granted: make(chan struct{})}
	c.queue = append(c.queue, w)
	return place, w, nil
}

func (p *Pool) hasRoomFor(c *caller) bool {
	return c.held < p.limits.Share && (p.taken < p.limits.Places || c.held < p.limits.Reserved)
}

// leaveQueue reports false if the request has got its place already.
func (p *Pool) leaveQueue(c *caller, w *waiter) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.Index(c.queue, w)
	if i < 0 {
		return false
	}
	c.queue = slices.Delete(c.queue, i, i+1)
	p.waiting--
	p.forgetIfIdle(c)
	return true
}

func (p *Pool) forgetIfIdle(c *caller) {
	if c.held == 0 && len(c.queue) == 0 {
		delete(p.callers, c.name)
	}
}

// Release gives the place back.
func (place Place) Release() {
	p := place.pool
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.taken--
	place.caller.held--
	p.forgetIfIdle(place.caller)
	if next := p.next(); next != nil {
		close(next.queue[0].granted)
		next.queue = next.queue[1:]
		next.held++
		p.taken++
		p.waiting--
	}
}

// next returns the caller whose turn it is, or nil. Of two that hold equally many, it is the one that waits longer.
func (p *Pool) next() (best *caller) {
	if p.waiting == 0 {
		return nil
	}
	for _, c := range p.callers {
		if len(c.queue) == 0 || !p.hasRoomFor(c) {
			continue
		}
		if best == nil || c.held < best.held || c.held == best.held && c.queue[0].number < best.queue[0].number {
			best = c
		}
	}
	return best
}
