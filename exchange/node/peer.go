package node

import (
	"context"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/node/internal/cluster"
	"xinqiao/exchange/peer"
)

// openChannels opens the two GM TLS listeners and what runs over them.
func (n *Node) openChannels(ctx context.Context) error {
	n.cluster = cluster.New(n.host)
	if err := n.cluster.Open(ctx); err != nil {
		return err
	}
	// Everything that goes on in the background starts below here, and ends before what it uses.
	n.host.OnClose("background work", func(context.Context) error { n.wg.Wait(); return nil })
	peerListener, err := n.host.Endpoint.Listen(n.host.Config.Listen.Peer)
	if err != nil {
		return fmt.Errorf("listen.peer: %w", err)
	}
	config := n.cluster.PeerConfig()
	config.Asked, config.Corrector, config.Files = lateAsked{n}, lateAsked{n}, lateAsked{n}
	config.Details, config.Emergencies, config.Joint = lateAsked{n}, lateAsked{n}, lateAsked{n}
	config.Watches, config.Citizen = lateAsked{n}, lateAsked{n}.Citizen
	server := peer.NewServer(config)
	n.host.OnClose("peer server", server.Shutdown)
	n.wg.Go(func() {
		if err := server.Serve(peerListener); err != nil {
			n.host.Fail(fmt.Errorf("peer server: %w", err))
		}
	})
	return nil
}

// lateAsked passes requests from peers to the broker once the node has published its facts.
type lateAsked struct{ n *Node }

func (a lateAsked) Answer(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error) {
	if !a.n.published.Load() {
		return nil, starting("node.Answer")
	}
	return a.n.broker.Answer(ctx, from, request)
}

func (a lateAsked) Hear(ctx context.Context, from exchange.Dept, word []byte) error {
	if !a.n.published.Load() {
		return starting("node.Hear")
	}
	return a.n.broker.Party().Recheck(ctx, func() error { return a.n.broker.Hear(ctx, from, word) })
}

// Piece gives another department a piece of a file.
func (a lateAsked) Piece(ctx context.Context, from exchange.Dept, asked []byte) ([]byte, error) {
	if !a.n.published.Load() {
		return nil, starting("node.Piece")
	}
	return a.n.broker.Piece(ctx, from, asked)
}

func (a lateAsked) Details(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error) {
	if !a.n.published.Load() {
		return nil, starting("node.Details")
	}
	return a.n.broker.Recovery().Details(ctx, from, request)
}

func (a lateAsked) Emergency(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error) {
	if !a.n.published.Load() {
		return nil, starting("node.Emergency")
	}
	return a.n.oversight.reviews.emergencies.Serve(ctx, from, request)
}

func (a lateAsked) Receive(ctx context.Context, from exchange.Dept, message []byte) error {
	if !a.n.published.Load() {
		return starting("node.Receive")
	}
	return a.n.onceOnly.cases.service.Receive(ctx, from, message)
}

func (a lateAsked) Watch(ctx context.Context, from exchange.Dept, message []byte) ([]byte, error) {
	if !a.n.published.Load() {
		return nil, starting("node.Watch")
	}
	return a.n.onceOnly.events.watches.Serve(ctx, from, message)
}

func (a lateAsked) Citizen(ctx context.Context, from exchange.Dept, message []byte) ([]byte, error) {
	if !a.n.published.Load() {
		return nil, starting("node.Citizen")
	}
	return a.n.citizens.inquiries.Serve(ctx, from, message)
}

func starting(op string) error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: op,
		Msg: "the node is starting", Hint: "retry shortly with the same idempotency key"}
}
