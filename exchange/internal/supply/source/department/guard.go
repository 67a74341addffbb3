package department

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/export"
)

// The circuit breaker of an item.
const (
	failureThreshold = 3 // failures in a row
	openFor          = 10 * time.Second
)

// A guard is the concurrency limit and the circuit breaker of one item.
type guard struct {
	places *fair.Pool // one is taken by each lookup in progress
	bounds source.Limits

	mu     sync.Mutex // protects what follows
	asked  int        // in progress or waiting
	by     map[exchange.Dept]int
	failed int       // in a row
	until  time.Time // the circuit breaker is open until then
}

// newPlaces returns the places of an item's lookups. A free one goes to the waiting requester that has the fewest.
func newPlaces(b source.Limits) *fair.Pool {
	// guards bound the queue
	return fair.NewPool(fair.Limits{Places: b.Running, Share: b.Running, Waiting: math.MaxInt})
}

func newGuard(places *fair.Pool, b source.Limits) guard {
	return guard{places: places, bounds: b, by: map[exchange.Dept]int{}}
}

// pass runs ask within the time given, unless the circuit breaker is open or the queue is full. It waits in the queue
// no longer than that time again.
func (g *guard) pass(caller context.Context, by exchange.Dept, within time.Duration, clock func() time.Time, ask func(context.Context) error) (err error) {
	admitted, trial := g.enter(by, clock())
	if !admitted {
		return source.ErrCircuitOpen
	}
	sent := false
	defer func() { // a driver that panics takes no place with it
		telling := sent && caller.Err() == nil // otherwise the error says nothing about the source
		g.leave(by, clock(), trial, telling && responded(err), telling && !responded(err))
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

// enter admits a lookup. After each period in which the circuit breaker was open it admits one as a trial, until the
// source responds to one.
func (g *guard) enter(by exchange.Dept, now time.Time) (admitted, trial bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.asked >= g.bounds.Running+g.bounds.Waiting || g.by[by] >= g.bounds.PerRequester || now.Before(g.until) {
		return false, false
	}
	trial = g.failed >= failureThreshold
	if trial {
		g.until = now.Add(openFor)
	}
	g.asked++
	g.by[by]++
	return true, trial
}

func (g *guard) leave(by exchange.Dept, now time.Time, trial, responded, failed bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.asked--
	if g.by[by]--; g.by[by] == 0 {
		delete(g.by, by)
	}
	switch {
	case responded:
		g.failed, g.until = 0, time.Time{}
	case failed:
		if g.failed++; g.failed >= failureThreshold {
			g.until = now.Add(openFor)
		}
	case trial:
		g.until = time.Time{} // the trial's caller has gone, so the next lookup is a trial
	}
}

// responded reports whether the source has responded, rightly or wrongly.
func responded(err error) bool {
	for _, said := range []error{source.ErrNoRecord, source.ErrAmbiguous, source.ErrMapping, source.ErrResponse,
		source.ErrMismatch, source.ErrQuarantined,
		source.ErrIncomplete, source.ErrTooManyRows, export.ErrIndexing, source.ErrHeld, lookup.ErrName} {
		if errors.Is(err, said) {
			return true
		}
	}
	return err == nil
}
