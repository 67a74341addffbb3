package source

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"xinqiao/exchange"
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
	atOnce    = 4  // questions in progress; others use the source as well
	inLine    = 16 // in progress or waiting: more are refused at once
	inLineOf  = 8  // of them one requester's
	tolerated = 3  // failures in a row
	restFor   = 10 * time.Second
)

// guard stands before one item of a source.
type guard struct {
	places chan struct{} // one is taken by each question in progress

	mu     sync.Mutex // protects what follows
	asked  int        // in progress or waiting
	by     map[exchange.Dept]int
	failed int       // in a row
	until  time.Time // nobody asks before
}

func newGuard(places chan struct{}) guard { return guard{places: places, by: map[exchange.Dept]int{}} }

// pass runs ask within the time given, unless the source rests.
func (g *guard) pass(caller context.Context, by exchange.Dept, within time.Duration, clock func() time.Time, ask func(context.Context) error) (err error) {
	if !g.enter(by, clock()) {
		return ErrResting
	}
	ctx, cancel := context.WithTimeout(caller, within)
	defer cancel()
	defer func() { // a driver that panics takes no place with it
		gone := caller.Err() != nil // then the error says nothing about the source
		g.leave(by, clock(), !gone && answered(err), !gone && !answered(err))
	}()
	select {
	case g.places <- struct{}{}:
		defer func() { <-g.places }()
		err = ask(ctx)
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil && caller.Err() == nil && ctx.Err() != nil {
		return fmt.Errorf("no answer within %v: %w", within, err)
	}
	return err
}

// enter lets one question through after each rest, until one is answered.
func (g *guard) enter(by exchange.Dept, now time.Time) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.asked >= inLine || g.by[by] >= inLineOf || now.Before(g.until) {
		return false
	}
	if g.failed >= tolerated {
		g.until = now.Add(restFor)
	}
	g.asked++
	g.by[by]++
	return true
}

func (g *guard) leave(by exchange.Dept, now time.Time, answered, failed bool) {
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
	case g.failed >= tolerated:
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
