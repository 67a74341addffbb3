package node_test

import (
	"bytes"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/testkit/wait"
)

// breakable is a connection that fails while its link is broken.
type breakable struct {
	net.Conn
	broken func() bool
}

func (c breakable) Write(b []byte) (int, error) {
	if c.broken() {
		return 0, net.ErrClosed
	}
	return c.Conn.Write(b)
}

// brokenLeaderLink keeps the leader from connecting to a member that does not vote.
func brokenLeaderLink(t *testing.T, n *network) {
	var cutOff atomic.Value // the voter that cannot connect
	n.Tune = func(from exchange.Dept, o *host.Options) {
		o.LinkRound = 100 * time.Millisecond
		o.Link = func(to exchange.Dept, conn net.Conn) (net.Conn, error) {
			link := breakable{conn, func() bool { return to == demodata.Weijian && cutOff.Load() == from }}
			if link.broken() {
				conn.Close()
				return nil, net.ErrClosed
			}
			return link, nil
		}
	}
	voters := n.All()[:3]
	n.Stop(t, voters...)
	n.Start(t, voters...)
	n.Tune = nil
	n.Ready(t)
	defer cutOff.Store(exchange.Dept(""))

	wait.Until(t, "the leader hands over", func() bool {
		leader := node.KnownLeader(n.Nodes[voters[0]]) // an election may replace it first
		if bytes.Contains(n.Log.Bytes(), []byte("hands the leadership to a voter")) {
			return leader != "" && leader != cutOff.Load()
		}
		cutOff.Store(leader)
		return false
	})
	n.Ready(t)
	c := n.consent(t, form(demo.Husband(), "ZJ-LINK", 1))
	n.reaches(t, demodata.Weijian, c.Receipt.Index)
}
