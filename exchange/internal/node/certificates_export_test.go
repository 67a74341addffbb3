package node

import (
	"context"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// UncheckedDownload lets a dishonest node record the download of any statement, and returns the proof of that.
func UncheckedDownload(ctx context.Context, n *Node, s verify.ResponseStatement) (p verify.ResponseProof, err error) {
	p.Statement = canon.MustMarshal(s)
	v := exchange.Viewing{Action: "export", Sight: exchange.BySystem, By: "forger", Entries: 1,
		For: map[string]string{verify.StatementKey: verify.Fingerprint(n.services.Member.Engine, p.Statement)}}
	if p.Download, p.Record, err = broker.SignedResponsesOf(n.broker).RecordDownload(ctx, v, ""); err != nil {
		return p, err
	}
	p.Evidence, err = n.query.Reader(exchange.BySystem).ProveDownload(ctx, p.Download,
		[]uint64{s.Materials[0].Index}, nil)
	return p, err
}

// SigningKey returns the key with which a node signs.
func SigningKey(n *Node) (ledger.SigningKey, error) {
	_, key, err := n.services.Member.Signer("test")
	return key, err
}
