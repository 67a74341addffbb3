package growth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// steadyLoad starts exchanges at a fixed rate, whether or not earlier ones have finished.
type steadyLoad struct {
	network *network
	stop    context.CancelFunc
	running sync.WaitGroup
	cases   atomic.Int64
	failed  atomic.Int64 // calls that were retried

	mu       sync.Mutex
	took     []time.Duration
	receipts []exchange.Receipt // of each consent and each access
	err      error              // of the first exchange that did not finish
}

func startLoad(b *testing.B, n *network, rate float64) *steadyLoad {
	ctx := b.Context()
	starting, stop := context.WithCancel(ctx)
	l := &steadyLoad{network: n, stop: stop}
	b.Cleanup(l.running.Wait)
	l.running.Go(func() {
		every(starting, time.Duration(float64(time.Second)/rate), func() {
			l.running.Go(func() { _, _ = l.exchange(ctx) }) // it records its error
		})
	})
	return l
}

// every calls fn at once, and then at each interval until ctx ends.
func every(ctx context.Context, interval time.Duration, fn func()) {
	for tick := time.Tick(interval); ; {
		fn()
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
	}
}

// exchange registers a consent, makes a request under it, and returns the index of the access.
func (l *steadyLoad) exchange(ctx context.Context) (uint64, error) {
	start := time.Now()
	form, question := l.network.people.Housing(1000 + int(l.cases.Add(1))) // after the cases of the set-up
	sdk := l.network.Client(requester).Once()
	var consent, access exchange.Receipt
	err := l.retry(ctx, func(ctx context.Context, key string) error {
		info, err := sdk.Register(ctx, key, form)
		question.Authority = info.ID
		consent = info.Receipt
		return err
	})
	if err == nil {
		err = l.retry(ctx, func(ctx context.Context, key string) error {
			answer, err := sdk.Ask(ctx, key, question)
			access = answer.Receipt
			return requireAllowed(answer, err)
		})
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil {
		l.err = cmp.Or(l.err, fmt.Errorf("case %s: %w", form.Case, err))
		return 0, err
	}
	l.took = append(l.took, time.Since(start))
	l.receipts = append(l.receipts, consent, access)
	return access.Index, nil
}

// retry repeats a call with one idempotency key at a fixed interval, because the SDK's backoff would add to the pause.
func (l *steadyLoad) retry(ctx context.Context, call func(ctx context.Context, key string) error) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	key := client.NewKey()
	var last error
	err := poll(ctx, 250*time.Millisecond, func() (bool, error) {
		last = call(ctx, key)
		if exchange.Is(last, exchange.Unavailable) || exchange.Is(last, exchange.Undetermined) {
			l.failed.Add(1)
			return false, nil
		}
		return true, nil
	})
	return errors.Join(err, last)
}

// takeFigures returns the times of the finished exchanges and the number of failed calls since it was last called.
func (l *steadyLoad) takeFigures() (took []time.Duration, failed int64, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	took = l.took
	l.took = nil
	return took, l.failed.Swap(0), l.err
}

// finish waits for the exchanges that have started, and returns all receipts.
func (l *steadyLoad) finish() ([]exchange.Receipt, error) {
	l.stop()
	l.running.Wait()
	return l.receipts, l.err
}

// nodeUsage accumulates samples of one process.
type nodeUsage struct {
	sampled            time.Time
	total              float64 // CPU seconds at that time
	cpu, seconds       float64 // since the first sample
	peakCores          float64 // between two samples
	memory, peakMemory int
}

func (u *nodeUsage) add(total float64, memory int) {
	now := time.Now()
	if !u.sampled.IsZero() {
		seconds := now.Sub(u.sampled).Seconds()
		u.cpu += total - u.total
		u.seconds += seconds
		u.peakCores = max(u.peakCores, (total-u.total)/max(1, seconds))
	}
	u.sampled = now
	u.total = total
	u.memory = memory
	u.peakMemory = max(u.peakMemory, memory)
}

func (u nodeUsage) String() string {
	return fmt.Sprintf("%.3f cores, peak %.2f; %3d MB, peak %3d", u.cpu/u.seconds, u.peakCores, u.memory/1e6,
		u.peakMemory/1e6)
}

// watchUsage samples nodes each second until the returned function is called. Their CPU time includes these scrapes.
func watchUsage(b *testing.B, n *network, depts []exchange.Dept) func() []nodeUsage {
	ctx, cancel := context.WithCancel(b.Context())
	used := make([]nodeUsage, len(depts))
	var wg sync.WaitGroup
	for i, dept := range depts {
		wg.Go(func() {
			every(ctx, time.Second, func() {
				if m, err := n.metrics(ctx, dept, cpuMetric); err == nil { // otherwise it is down
					used[i].add(m[cpuMetric], n.Memory(dept))
				}
			})
		})
	}
	return func() []nodeUsage {
		cancel()
		wg.Wait()
		return used
	}
}
