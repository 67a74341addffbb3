package priority

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"
)

const (
	// requestHold is how long requests yield after a sign of an exchange. It exceeds taskHold because a request that
	// has begun cannot pause for the next exchange.
	requestHold = time.Second
	// coresPerRequest is how many cores a node needs for each request that runs, on average, beside exchanges.
	coresPerRequest = 10
	// maxGap is the longest time between two starts. It guarantees a queue two requests a second.
	maxGap = 500 * time.Millisecond
)

// A Queue spaces the starts of requests while exchanges run, by how long recent requests took. A request that hangs
// blocks no other. The caller bounds the number that wait. A Queue is safe for concurrent use.
type Queue struct {
	gate  *Gate
	cores time.Duration
	gap   atomic.Int64       // a time.Duration; a moving average, so a lost update does no harm
	turn  chan time.Duration // holds the gate's age at the last start, unless a request is at the head of the queue
}

// NewQueue returns a queue with a share of its own.
func (g *Gate) NewQueue() *Queue {
	q := &Queue{gate: g, cores: time.Duration(runtime.GOMAXPROCS(0)), turn: make(chan time.Duration, 1)}
	q.gap.Store(int64(maxGap))
	q.turn <- 0
	return q
}

// Admit waits for a request's turn, and fails only if ctx ends. Call done when the request has been handled.
func (q *Queue) Admit(ctx context.Context) (done func(), err error) {
	var started time.Duration
	select {
	case started = <-q.turn:
		defer func() { q.turn <- started }()
		q.gate.wait(ctx, requestHold, started+min(time.Duration(q.gap.Load()), maxGap))
	case <-ctx.Done():
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	started = time.Since(q.gate.start)
	return func() {
		gap := min((time.Since(q.gate.start)-started)*coresPerRequest/q.cores, 2*maxGap)
		q.gap.Store((q.gap.Load() + int64(gap)) / 2)
	}, nil
}
