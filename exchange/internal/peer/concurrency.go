package peer

import (
	"context"
	"sync"

	"xinqiao/exchange"
)

// concurrencyLimit has a department's calls of a kind wait for each other.
//
// One connection at a time is opened to each node. http.Transport dials for every call
// that finds none idle, and goes on when the call has given up. On a busy machine ever
// more handshakes would slow each other until none is done in its time, and the next calls
// would begin as many again.
//
// A few pieces of files at a time are made for each department, since a piece takes room
// until the slowest reader has it.
type concurrencyLimit struct {
	atOnce int // one when zero

	mu sync.Mutex
	of map[exchange.Dept]chan struct{} // has something in it for each that is at it
}

// take waits for dept's turn until ctx ends. The caller calls done.
func (t *concurrencyLimit) take(ctx context.Context, dept exchange.Dept) (done func(), err error) {
	t.mu.Lock()
	if t.of == nil {
		t.of = map[exchange.Dept]chan struct{}{}
	}
	turn, known := t.of[dept]
	if !known {
		turn = make(chan struct{}, max(1, t.atOnce))
		t.of[dept] = turn
	}
	t.mu.Unlock()
	select {
	case turn <- struct{}{}:
		if ctx.Err() == nil {
			return func() { <-turn }, nil
		}
		<-turn // both had come, and nobody waits for it any more
	case <-ctx.Done():
	}
	return nil, ctx.Err()
}

// callKey finds the context of the call in that of its dial, which http.Transport
// has cut loose from the call's end.
type callKey struct{}

func withCall(ctx context.Context) context.Context { return context.WithValue(ctx, callKey{}, ctx) }

func callOf(dial context.Context) context.Context {
	if call, ok := dial.Value(callKey{}).(context.Context); ok {
		return call
	}
	return dial
}
