package licence

import (
	"context"
	"sync"
	"time"
)

// Every node verifies a status entry with both engines, and exchanges queue behind that. So while the ledger has other
// traffic, the next entry waits pauseFactor times as long as the last one took, and at most maxPause.
const (
	pauseFactor = 3
	maxPause    = 100 * time.Millisecond
)

// A batcher writes concurrent status changes together, one batch at a time.
type batcher struct {
	write func(context.Context, []StatusChange) error
	size  func() uint64 // of the ledger
	clock func() time.Time

	mu   sync.Mutex
	last *batch
}

type batch struct {
	changes []StatusChange // batcher.mu protects these two
	closed  bool

	done      chan struct{} // closed when the fields below are set
	err       error
	cancelled bool             // the context of the call that wrote the batch has ended
	size      uint64           // of the ledger afterwards
	pause     <-chan time.Time // if not nil, the next batch waits for it
}

// publish returns once the changes are written or have failed. The call that opens a batch writes it.
func (q *batcher) publish(ctx context.Context, changes []StatusChange) error {
	q.mu.Lock()
	previous := q.last
	if previous == nil || previous.closed || len(previous.changes)+len(changes) > maxRecent {
		q.last = &batch{done: make(chan struct{})}
	}
	b := q.last
	b.changes = append(b.changes, changes...)
	q.mu.Unlock()
	if b != previous {
		q.flush(ctx, b, previous)
	}
	if <-b.done; b.err != nil && b.cancelled && ctx.Err() == nil {
		return q.publish(ctx, changes)
	}
	return b.err
}

func (q *batcher) flush(ctx context.Context, b, previous *batch) {
	if previous != nil {
		if <-previous.done; previous.pause != nil {
			<-previous.pause
		}
	}
	q.mu.Lock()
	b.closed = true
	q.mu.Unlock()
	b.err = context.Canceled // what the other callers get if write panics
	defer close(b.done)
	start := q.clock()
	b.err = q.write(ctx, b.changes)
	b.cancelled, b.size = ctx.Err() != nil, q.size()
	if previous != nil && b.size > previous.size+1 {
		b.pause = time.After(min(pauseFactor*q.clock().Sub(start), maxPause))
	}
}
