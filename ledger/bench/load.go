package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"xinqiao/ledger/replica"
)

// load is what one spell of work came to.
type load struct {
	entries   int
	took      time.Duration
	latencies []time.Duration
}

func (l load) rate() float64 { return float64(l.entries) / l.took.Seconds() }

func (l *load) add(o load) {
	l.entries += o.entries
	l.took += o.took
	l.latencies = append(l.latencies, o.latencies...)
}

// quantile of the latencies, which it sorts; zero of none.
func (l *load) quantile(q float64) time.Duration {
	if len(l.latencies) == 0 {
		return 0
	}
	slices.Sort(l.latencies)
	return l.latencies[min(int(q*float64(len(l.latencies))), len(l.latencies)-1)]
}

// spell has workers call do again and again for d, and rest in between. What was begun
// is finished and counted, and drain, which may be nil, belongs to the time that it took.
func spell(ctx context.Context, workers int, rest, d time.Duration, do func(ctx context.Context, worker int) error, drain func() error) (load, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var total load
	var mu sync.Mutex
	var wg sync.WaitGroup
	started := time.Now()
	for w := range workers {
		wg.Go(func() {
			var own load
			for ctx.Err() == nil && time.Since(started) < d {
				at := time.Now()
				if err := do(ctx, w); err != nil {
					cancel(err)
					break
				}
				own.entries++
				own.latencies = append(own.latencies, time.Since(at))
				time.Sleep(rest)
			}
			mu.Lock()
			defer mu.Unlock()
			total.add(own)
		})
	}
	wg.Wait()
	if err := context.Cause(ctx); err != nil {
		return total, err
	}
	if drain != nil {
		if err := drain(); err != nil {
			return total, err
		}
	}
	total.took = time.Since(started)
	return total, nil
}

// append brings one entry from n's broker to the receipt that would let an
// answer out: committed, applied and verified on n.
func (n *node) append(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, appendWithin)
	defer cancel()
	e := newEntry(n.access)
	p, err := n.ledger.Append(ctx, e)
	if err != nil {
		return fmt.Errorf("append on the node of %s: %w", n.dept, err)
	}
	if _, err := n.ledger.Receipt(ctx, e.ID); err != nil {
		return fmt.Errorf("entry %d of %s has no receipt: %w", p.Index, n.dept, err)
	}
	return nil
}

const appendWithin = 20 * time.Second

// many appends from workers spread over the nodes. The time includes all the work that the entries cause.
func (c *cluster) many(ctx context.Context, workers int, d time.Duration) (load, error) {
	list := depts()
	do := func(ctx context.Context, w int) error { return c.node(list[w%len(list)]).append(ctx) }
	l, err := spell(ctx, workers, 0, d, do, func() error { return c.drain(ctx) })
	if err == nil {
		err = c.failed()
	}
	return l, err
}

func (c *cluster) size() (size uint64) {
	for _, d := range depts() {
		size = max(size, c.node(d).ledger.Size())
	}
	return size
}

// drain waits until every node has verified all entries with both engines, written them to bbolt, and stored a
// checkpoint that covers them.
func (c *cluster) drain(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, appendWithin)
	defer cancel()
	size := c.size()
	var wg sync.WaitGroup
	errs := make([]error, len(depts()))
	for i, dept := range depts() {
		l := c.node(dept).ledger
		wg.Go(func() {
			if err := cmp.Or(l.AwaitCheckpoint(ctx, size), l.AwaitFlushed(ctx, l.AppliedIndex())); err != nil {
				errs[i] = fmt.Errorf("the node of %s has not stored %d leaves with a checkpoint: %w", dept, size, err)
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// bare applies commands of the entries' size to raft alone.
func bare(ctx context.Context, b *replica.Bare, workers int, rest, d time.Duration) (load, error) {
	data := make([]byte, entrySize)
	return spell(ctx, workers, rest, d, func(context.Context, int) error { return b.Apply(data) }, nil)
}
