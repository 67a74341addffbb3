package peer

import (
	"context"
	"sync"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Hosts tells a Client about departments that have two hosts.
type Hosts interface {
	// ActiveHost returns the host whose address ClientConfig.Address returns.
	ActiveHost(exchange.Dept) ledger.Host
	// OtherHost returns the peer address of this department's other host, if it has one.
	OtherHost() (addr string, ok bool)
}

// Standby sends a replication message to this department's other host.
func (c *Client) Standby(ctx context.Context, message []byte) ([]byte, error) {
	return c.call(ctx, "peer.Standby", c.cfg.Self, pathStandby, message)
}

func (c *Client) address(dept exchange.Dept) (string, bool) {
	switch {
	case dept != c.cfg.Self:
		return c.cfg.Address(dept)
	case c.cfg.Hosts == nil:
		return "", false
	}
	return c.cfg.Hosts.OtherHost()
}

// callable reports whether dept names another node.
func (c *Client) callable(dept exchange.Dept) bool {
	if dept == c.cfg.Self {
		_, paired := c.address(dept)
		return paired
	}
	return dept.Valid() && dept != exchange.Authority
}

// A tenure is the time in which one host of a department is active. Its end closes the connections to that host.
type tenure struct {
	host ledger.Host
	ctx  context.Context
	end  context.CancelFunc
}

type tenures struct {
	mu sync.Mutex
	of map[exchange.Dept]tenure
}

// FollowTakeover cancels the calls and connections to a department if its other host has become active. They would
// otherwise wait for a host that may never respond.
func (c *Client) FollowTakeover(dept exchange.Dept) { c.tenure(dept) }

func (c *Client) tenure(dept exchange.Dept) context.Context {
	if c.cfg.Hosts == nil || dept == c.cfg.Self {
		return context.Background()
	}
	c.tenures.mu.Lock()
	defer c.tenures.mu.Unlock()
	t, known := c.tenures.of[dept]
	if active := c.cfg.Hosts.ActiveHost(dept); !known || active != t.host {
		if known {
			t.end()
			c.transport.CloseIdleConnections() // at once, or the next call could still get one
		}
		t.host = active
		t.ctx, t.end = context.WithCancel(context.Background())
		c.tenures.of[dept] = t
	}
	return t.ctx
}
