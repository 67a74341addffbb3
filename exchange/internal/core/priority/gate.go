// Package priority lets a node's background and public work yield to exchanges.
//
// Go's scheduler has no priorities, so the work pauses itself: a long task calls [Gate.Yield] between its steps, and a
// request waits in a [Queue]. Every pause is bounded, and there is none without exchanges. Exchanges never wait here.
package priority

import (
	"context"
	"sync/atomic"
	"time"
)

const (
	// While exchanges run, tasks work for the first slice of each period. They share it, so their pauses coincide.
	period = 250 * time.Millisecond
	slice  = period / 5
	// taskHold is how long tasks yield after a sign of an exchange. An exchange that takes longer is waiting, for
	// example for its source.
	taskHold = 100 * time.Millisecond
)

// A Gate knows when a node last worked for an exchange. It is safe for concurrent use.
type Gate struct {
	start time.Time
	last  atomic.Int64 // a time.Duration since start
}

// NewGate returns the gate of an idle node.
func NewGate() *Gate { return &Gate{start: time.Now().Add(-requestHold)} }

// NoteExchange records that the node is working for an exchange now.
func (g *Gate) NoteExchange() { g.last.Store(int64(time.Since(g.start))) }

// Yield pauses a task until the exchanges have ended, the next slice begins or ctx ends. Call it every few
// milliseconds of work, and never while holding something that an exchange waits for.
func (g *Gate) Yield(ctx context.Context) {
	now := time.Since(g.start)
	if phase := now % period; phase >= slice {
		g.wait(ctx, now-phase+period)
	}
}

// wait returns once there was no exchange for taskHold, and at the latest when ctx ends or the gate's age is limit.
func (g *Gate) wait(ctx context.Context, limit time.Duration) {
	for {
		pause := min(time.Duration(g.last.Load())+taskHold, limit) - time.Since(g.start)
		if pause <= 0 || ctx.Err() != nil {
			return
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}
