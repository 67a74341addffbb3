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
// with the host that works.
func (c *Client) WithStandby(baseURL string) *Client { return c.withStandby(baseURL, hostSilence) }

func (c *Client) withStandby(baseURL string, silence time.Duration) *Client {
	other := c.over(func(tr *http.Transport) {
		tr.DialContext, tr.TLSHandshakeTimeout = (&net.Dialer{Timeout: silence}).DialContext, silence
		// Unlike a response timeout, pings distinguish a frozen host from a slow exchange.
		tr.HTTP2 = &http.HTTP2Config{SendPingTimeout: silence, PingTimeout: silence}
	})
	other.standby, other.moves, other.maxWait = strings.TrimSuffix(baseURL, "/"), new(atomic.Uint64), pairMaxWait
	other.err = cmp.Or(c.err, checkURL(baseURL))
	return other
}

// onHost makes one attempt at the current host, and selects the other for the next attempt if this one does not serve.
func (c *Client) onHost(ctx context.Context, try func(base string) attempt) attempt {
	if c.moves == nil {
		return try(c.base)
	}
	moves := c.moves.Load()
	a := try([]string{c.base, c.standby}[moves%2])
	// An expired deadline counts: callers with short deadlines would otherwise never leave a frozen host.
	if a.hostDown && !errors.Is(ctx.Err(), context.Canceled) || a.err != nil && a.err.Code == exchange.CodeStandby {
		c.moves.CompareAndSwap(moves, moves+1) // calls that fail together move once
		a.after = 0
	}
	return a
}
