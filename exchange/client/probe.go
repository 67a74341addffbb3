package client

import (
	"context"
	"errors"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

var errHostReplaced = errors.New("the host is not ready, and the other host is")

// hostProbe finds out that a host has been replaced although it answers pings, as one with a hung disk does.
type hostProbe struct {
	busy     atomic.Bool   // concurrent calls share one probe
	replaced atomic.Uint64 // how many probes have found that
}

// cancelIfReplaced probes a host until ctx ends, and cancels the attempt once the other host serves in its place.
func (c *Client) cancelIfReplaced(ctx context.Context, host uint64, cancel context.CancelCauseFunc) {
	before := c.probes[host].replaced.Load()
	for sleep(ctx, c.maxSilence/4) == nil {
		if c.probes[host].replaced.Load() != before {
			cancel(errHostReplaced)
			return
		}
		c.probe(host)
	}
}

// probe checks both hosts in the background, and selects the other if only that one is ready.
func (c *Client) probe(host uint64) {
	p := &c.probes[host]
	if p.busy.Swap(true) {
		return
	}
	go func() {
		if c.readiness(host) >= http.StatusInternalServerError && c.readiness(1-host) == http.StatusOK {
			if moves := c.moves.Load(); moves%2 == host {
				c.moves.CompareAndSwap(moves, moves+1)
			}
			p.replaced.Add(1)
		}
		time.AfterFunc(c.maxSilence/4, func() { p.busy.Store(false) })
	}()
}

// readiness returns the status of a host's /readyz, or 504 if there is no response.
func (c *Client) readiness(host uint64) int {
	brief := *c.http
	brief.Timeout = c.maxSilence
	res, err := brief.Get(c.address(host) + "/readyz")
	if err != nil {
		return http.StatusGatewayTimeout
	}
	defer res.Body.Close()
	_, _ = io.CopyN(io.Discard, res.Body, maxProblem) // so that the connection is kept
	return res.StatusCode
}
