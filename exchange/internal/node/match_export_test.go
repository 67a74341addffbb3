package node

import (
	"context"
	"crypto/rand"
	"errors"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// MatchChunks counts a node's stored chunks of rolls and of hits.
func MatchChunks(n *Node) (rolls, hits int, err error) {
	err = n.pair.records().Each(store.KindMatchFile, func(key, _ []byte) error {
		switch key[len(key)-5] {
		case 'r':
			rolls++
		case 'h':
			hits++
		}
		return nil
	})
	return rolls, hits, err
}

// MatchNameChunks counts a node's stored chunks of the names on bad lines.
func MatchNameChunks(n *Node) (names int, err error) {
	err = n.pair.records().Each(store.KindMatchFile, func(key, _ []byte) error {
		if key[len(key)-5] == 'n' {
			names++
		}
		return nil
	})
	return names, err
}

// AskAsNode sends a request that only a node can build.
func AskAsNode(ctx context.Context, n *Node, key string, q exchange.Question) (exchange.Answer, error) {
	return n.broker.Ask(ctx, "counter", key, q)
}

// SendChunk sends a roll of one chunk past the requester's own gate, as a dishonest node would.
func SendChunk(ctx context.Context, n *Node, to exchange.Dept, admission string, file []byte) error {
	entry, errID := ledger.ParseID(admission)
	holder, err := n.services.Member.ActiveRecipient(ctx, "test", to)
	if err := errors.Join(errID, err); err != nil {
		return err
	}
	chunk := map[int]any{1: entry, 2: len(file), 3: 0}
	bound := gm.Preimage("xinqiao/roll-chunk/v1", canon.MustMarshal(chunk))
	if chunk[4], err = envelope.Seal(gm.Emmansun(), rand.Reader, bound, file, holder); err != nil {
		return err
	}
	_, err = n.host.Peers.Roll(ctx, to, canon.MustMarshal(chunk))
	return err
}

// ExpireMatches runs the requester's periodic deletion now.
func ExpireMatches(ctx context.Context, n *Node) error { return n.domains.supply.Matches.Expire(ctx) }
