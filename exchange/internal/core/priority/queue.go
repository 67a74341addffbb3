package priority

import (
	"context"
	"runtime"
	"time"
)

const (
	// requestHold is how long requests yield after a sign of an exchange. It exceeds taskHold because a request that
	// has begun cannot pause for the next exchange.
	requestHold = time.Second
	// coresPerSlot is how many cores a node needs for each request that runs beside exchanges.
	coresPerSlot = 2
	// maxTurn is the longest time that a request keeps its slot, even if it hangs. It guarantees a queue two requests a
	// second.
	maxTurn = 500 * time.Millisecond
)

// A Queue limits requests while exchanges run. Each request takes a slot, which rests for a while afterwards. The
// caller bounds the number that wait. A Queue is safe for concurrent use.
type Queue struct {
	gate      *Gate
	rateLimit time.Duration
	head      chan struct{} // full while a request is at the head of the queue
	slots     chan struct{} // has an element for each slot in use
}

// NewQueue returns a queue with a share of its own. pace is the usual time between two starts in one slot.
func (g *Gate) NewQueue(pace time.Duration) *Queue {
	slots := max(1, runtime.GOMAXPROCS(0)/coresPerSlot)
	return &Queue{gate: g, rateLimit: pace, head: make(chan struct{}, 1), slots: make(chan struct{}, slots)}
}

// Admit waits for a request's turn, and fails only if ctx ends. Call done when the request has been handled.
func (q *Queue) Admit(ctx context.Context) (done func(), err error) {
	select {
	case q.head <- struct{}{}:
		defer func() { <-q.head }()
	case <-ctx.Done():
	}
	for ctx.Err() == nil {
		busy := time.Duration(q.gate.last.Load()) + requestHold - time.Since(q.gate.start)
		if busy <= 0 {
			return func() {}, nil
		}
		select {
		case q.slots <- struct{}{}:
			return q.occupy(), nil
		case <-time.After(busy):
		case <-ctx.Done():
		}
	}
	return nil, ctx.Err()
}

// occupy frees a slot when the turn of the request that has just taken it ends.
func (q *Queue) occupy() (done func()) {
	started := time.Now()
	release := time.AfterFunc(maxTurn, func() { <-q.slots })
	return func() {
		if release.Stop() {
			took := time.Since(started)
			release.Reset(q.turn(took) - took)
		}
	}
}

// turn returns for how long a request keeps its slot. A quick one is all computation, and runs for a fifth of that
// time. A slow one mostly waits for disks and other nodes, and runs for half.
func (q *Queue) turn(took time.Duration) time.Duration {
	return min(max(q.rateLimit, took*2), took*5, maxTurn)
}
