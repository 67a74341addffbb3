package peer

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
)

// suspectAfter is how long a call waits before its node is probed, unless the node has responded to another meanwhile.
const suspectAfter = 2 * time.Second

var errSilent = errors.New("it has stopped responding, and is being probed")

// A breaker is a circuit breaker for each department's node. It opens when the node has been silent through a call's
// suspectAfter and a whole probe, and closes when the node responds or refuses connections, which fails calls at once
// too. A node that is only slow responds to the probe.
type breaker struct {
	// probe calls a node, and reports whether the call has run out of time.
	probe func(context.Context, exchange.Dept) (timedOut bool)
	ctx   context.Context // ends the probes
	stop  context.CancelFunc

	mu    sync.Mutex
	nodes map[exchange.Dept]*circuit // mu protects it and its values
}

type circuit struct {
	responses uint64
	probing   bool
	open      bool
}

func newBreaker(probe func(context.Context, exchange.Dept) bool) *breaker {
	b := &breaker{probe: probe, nodes: map[exchange.Dept]*circuit{}}
	b.ctx, b.stop = context.WithCancel(context.Background())
	return b
}

// isGuarded reports whether a route passes the breaker. The ledger's routes and the probes have short timeouts of their
// own, and the two hosts of a department judge each other themselves.
func isGuarded(path string) bool {
	switch path {
	case pathAsk, pathWatch, pathCitizen, pathPiece, pathRoll, pathJoint, pathJointCall, pathVerdict, pathBatch,
		pathEmergency, pathCorrection, pathDisposals, pathDetails:
		return true
	}
	return false
}

// circuit returns a node's state. The caller holds mu.
func (b *breaker) circuit(dept exchange.Dept) *circuit {
	if b.nodes[dept] == nil {
		b.nodes[dept] = &circuit{}
	}
	return b.nodes[dept]
}

// begin returns errSilent, or watches a call until its caller calls end.
func (b *breaker) begin(dept exchange.Dept) (end func() bool, _ error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	c := b.circuit(dept)
	if c.open {
		return nil, errSilent
	}
	seen := c.responses
	return time.AfterFunc(suspectAfter, func() { b.suspect(dept, c, seen) }).Stop, nil
}

// responded notes any response of a node.
func (b *breaker) responded(dept exchange.Dept) {
	b.mu.Lock()
	defer b.mu.Unlock()
	c := b.circuit(dept)
	c.responses++
	c.open = false
}

// suspect probes a node for as long as it has given no more than seen responses.
func (b *breaker) suspect(dept exchange.Dept, c *circuit, seen uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if c.probing || c.responses != seen {
		return
	}
	c.probing = true
	for c.probing {
		b.mu.Unlock()
		timedOut := b.probe(b.ctx, dept)
		b.mu.Lock()
		c.open = timedOut && c.responses == seen
		c.probing = c.open
	}
}

// Silent lists the departments whose nodes have stopped responding, so that calls to them fail at once.
func (c *Client) Silent() (depts []exchange.Dept) {
	c.breaker.mu.Lock()
	defer c.breaker.mu.Unlock()
	for dept, state := range c.breaker.nodes {
		if state.open {
			depts = append(depts, dept)
		}
	}
	slices.Sort(depts)
	return depts
}

// probe asks for a node's features, which it states without a lock or a disk.
func (c *Client) probe(ctx context.Context, dept exchange.Dept) (timedOut bool) {
	_, err := c.Features(ctx, dept)
	return errors.Is(err, context.DeadlineExceeded)
}
