package fair

import (
	"context"
	"sync"
	"time"
)

const (
	// While other systems are active, excess requests start only in the first slice of each period. Fewer places would
	// not do: enough of them to keep a slow holder busy also saturate the processor when the holder is fast.
	period = time.Second
	slice  = period / 8
	// activeFor is how long a system counts as active after a request.
	activeFor = 10 * time.Second
)

// A Gate keeps a system that sends more than its share from slowing the others. The zero value is ready, and it is safe
// for concurrent use.
type Gate struct {
	mu     sync.Mutex // protects the fields below
	latest activity
	before activity // the latest of another system than that one
}

type activity struct {
	system string
	at     time.Time
}

// Pass returns when a request may start, or when ctx ends. Only an excess request waits, for less than a period.
func (g *Gate) Pass(ctx context.Context, system string, excess bool) {
	now := time.Now()
	if !excess {
		g.note(activity{system, now})
		return
	}
	phase := now.Sub(now.Truncate(period))
	if phase >= slice && now.Sub(g.latestOther(system)) < activeFor {
		Sleep(ctx, period-phase)
	}
}

func (g *Gate) note(a activity) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if a.system != g.latest.system {
		g.before = g.latest
	}
	g.latest = a
}

// latestOther returns when another system last started a request within its share.
func (g *Gate) latestOther(system string) time.Time {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.latest.system == system {
		return g.before.at
	}
	return g.latest.at
}

// Sleep waits for d, or until ctx ends.
func Sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
