package fair

import (
	"context"
	"math"
	"sync"
	"time"
)

const (
	// While other systems are active, excess requests start only in the first slice of each period, and only
	// excessPlaces of them run at once, so that they have ended soon after it. Places alone would not do: enough of
	// them to keep a slow holder busy also saturate the processor when the holder is fast.
	period       = time.Second
	slice        = period / 8
	excessPlaces = 8
	// activeFor is how long a system counts as active after a request.
	activeFor = 10 * time.Second
)

// A Gate keeps a system that sends more than its share from slowing the others. It is safe for concurrent use.
type Gate struct {
	excess *Pool

	mu     sync.Mutex // protects the fields below
	latest activity
	before activity // the latest of another system than that one
}

// NewGate returns the gate of an idle node.
func NewGate() *Gate {
	return &Gate{excess: NewPool(Limits{Places: excessPlaces, Share: excessPlaces, Reserved: 1, Waiting: math.MaxInt})}
}

type activity struct {
	system string
	at     time.Time
}

// Pass returns when a request may start. Only an excess request waits: for a place no longer than wait, and then for
// less than a period. The errors are those of Pool.Acquire.
func (g *Gate) Pass(ctx context.Context, system string, excess bool, wait time.Duration) (Place, error) {
	if !excess {
		g.note(activity{system, time.Now()})
		return Place{}, nil
	}
	if time.Since(g.latestOther(system)) >= activeFor {
		return Place{}, nil
	}
	place, err := g.excess.Acquire(ctx, system, wait)
	now := time.Now()
	if phase := now.Sub(now.Truncate(period)); err == nil && phase >= slice {
		Sleep(ctx, period-phase)
	}
	return place, err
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
