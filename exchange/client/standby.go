package client

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
)

// Limits of a client with two addresses.
const (
	hostSilence = 4 * time.Second // for a connection, a handshake, the quiet before a ping, and the ping
	pairMaxWait = 2 * time.Second
)

// WithStandby returns a copy that also knows the department's other host; either may be the active one. The copy
// changes hosts when one is unreachable, stops responding or returns [exchange.CodeStandby], and later calls begin
// with the host that works. A slow call is repeated at the other host once /readyz succeeds only there.
func (c *Client) WithStandby(baseURL string) *Client { return c.withStandby(baseURL, hostSilence) }

func (c *Client) withStandby(baseURL string, silence time.Duration) *Client {
	other := c.over(func(tr *http.Transport) {
		tr.DialContext, tr.TLSHandshakeTimeout = (&net.Dialer{Timeout: silence}).DialContext, silence
		// Unlike a response timeout, pings distinguish a frozen host from a slow exchange.
		tr.HTTP2 = &http.HTTP2Config{SendPingTimeout: silence, PingTimeout: silence}
	})
	other.standby, other.moves, other.maxWait = strings.TrimSuffix(baseURL, "/"), new(atomic.Uint64), pairMaxWait
	other.probes = new([2]hostProbe)
	other.maxSilence = silence
	other.err = cmp.Or(c.err, checkURL(baseURL))
	return other
}

// onHost makes one attempt at the current host, and selects the other for the next attempt if this one does not serve.
func (c *Client) onHost(ctx context.Context, try func(ctx context.Context, base string) attempt) attempt {
	if c.moves == nil {
		return try(ctx, c.base)
	}
	moves := c.moves.Load()
	host := moves % 2
	watched, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go c.cancelIfReplaced(watched, host, cancel)
	a := try(watched, c.address(host))
	if a.hostDown && errors.Is(context.Cause(watched), errHostReplaced) {
		a.err.Err = errHostReplaced
		a.again = ctx.Err() == nil
	}
	// An expired deadline counts: callers with short deadlines would otherwise never leave a frozen host.
	if a.hostDown && !errors.Is(ctx.Err(), context.Canceled) || a.err != nil && a.err.Code == exchange.CodeStandby {
		c.moves.CompareAndSwap(moves, moves+1) // calls that fail together move once
		a.after = 0
	} else if a.again {
		c.probe(host) // a sick host may not know that it has been replaced
	}
	return a
}

func (c *Client) address(host uint64) string { return []string{c.base, c.standby}[host] }
