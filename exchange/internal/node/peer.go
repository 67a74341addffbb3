package node

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/peer"
)

// openChannels opens the two GM TLS listeners and what runs over them.
func (n *Node) openChannels(ctx context.Context) error {
	n.cluster = cluster.New(n.host)
	if err := n.cluster.Open(ctx); err != nil {
		return err
	}
	n.pair.open(ctx)
	// Everything that goes on in the background starts below here, and ends before what it uses.
	n.host.OnClose("background work", func(context.Context) error { n.wg.Wait(); return nil })
	peerListener, err := n.host.Endpoint.Listen(n.host.Config.Listen.Peer)
	if err != nil {
		return fmt.Errorf("listen.peer: %w", err)
	}
	config := n.cluster.PeerConfig()
	config.Services = n.peerServices(&n.published)
	config.Started = n.peerServices(&n.started)
	config.Standby = n.pair.Answer
	identify := config.PeerOf
	config.PeerOf = func(conn net.Conn) (exchange.Dept, bool) {
		dept, known := identify(conn)
		if known && n.pair.active != nil {
			n.pair.active.NoteCaller(dept)
		}
		return dept, known
	}
	server := peer.NewServer(config)
	n.host.OnClose("peer server", server.Shutdown)
	n.wg.Go(func() {
		if err := server.Serve(peerListener); err != nil {
			n.host.Fail(fmt.Errorf("peer server: %w", err))
		}
	})
	return nil
}

// peerServices returns a function that supplies the domains' handlers for other nodes, once ready is set.
func (n *Node) peerServices(ready *atomic.Bool) func() (*peer.ServerConfig, error) {
	return func() (*peer.ServerConfig, error) {
		if err := n.pair.unavailable(); err != nil {
			return nil, err
		}
		if !ready.Load() {
			return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "node.Peer",
				Msg: "the node is starting", Hint: "retry shortly with the same idempotency key"}
		}
		return &n.front.Peer, nil
	}
}
