package node

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
	"xinqiao/ledger/store"
)

// standingNode describes this node.
func (n *Node) standingNode() (governance.StandingNode, error) {
	s := governance.StandingNode{Department: n.cfg.Department, Leader: n.replica.Leader(), Size: n.ledger.Stats().Verified}
	root, err := n.ledger.Root(s.Size)
	if err != nil {
		return s, err
	}
	s.Root = hex.EncodeToString(root[:])
	s.Term, s.Index, err = n.replica.End()
	return s, err
}

// recoveryWithin is how long after it was signed a recovery can be used: the ledger
// takes the authority's word for the time, and no older one.
const recoveryWithin = ledger.ClockBound - time.Minute

// Recover prepares the stopped node of a configuration to go on alone, by the
// authority's order. It opens the node's ledger and verifies all of it; then the order
// has to be the authority's next one on this ledger, for this node, no older than
// recoveryWithin, the ledger has to be the one that it names, and nobody whom it
// calls lost may answer. Only then is anything written.
func Recover(ctx context.Context, c Config, order []byte, o Options) (ledger.Recovery, error) {
	n := &Node{cfg: c, log: o.Log, clock: o.Clock, crash: func(string) {}, fatal: make(chan error, 4), cancel: func() {}}
	rec, err := n.recover(ctx, order)
	if errors.Is(err, store.ErrLocked) {
		err = fmt.Errorf("%w: %w", ErrRuns, err)
	}
	return rec, errors.Join(err, n.Stop(context.WithoutCancel(ctx)))
}

func (n *Node) recover(ctx context.Context, order []byte) (rec ledger.Recovery, err error) {
	for _, open := range []func(context.Context) error{n.openIdentity, n.openStore, n.wholly, n.openLedger} {
		if err := open(ctx); err != nil {
			return rec, err
		}
	}
	n.push("ledger", func(context.Context) error { return n.ledger.Close() })
	n.ledger.Start(nobody{})
	if rec, err = n.checkRecovery(ctx, order); err != nil {
		return rec, err
	}
	if err := n.openPeers(); err != nil {
		return rec, err
	}
	forgotten, err := n.recall(ctx)
	if err != nil {
		return rec, err
	}
	if forgotten {
		return rec, fmt.Errorf("%w: it has forgotten a part", governance.ErrLedgerShort)
	}
	if err := n.noneAnswers(ctx, rec.Lost); err != nil {
		return rec, err
	}
	err = replica.Recover(n.cfg.raftDir(), replica.Recovery{Self: n.cfg.Department, Term: rec.Term, Index: rec.Index, Order: order})
	switch {
	case errors.Is(err, replica.ErrLocked):
		err = fmt.Errorf("%w: %w", ErrRuns, err)
	case errors.Is(err, replica.ErrLogBehind), errors.Is(err, replica.ErrForgotten), errors.Is(err, replica.ErrNoVoter):
		err = fmt.Errorf("%w: %w", governance.ErrLedgerShort, err)
	}
	return rec, err
}

// wholly refuses a ledger of which a part does not hold.
func (n *Node) wholly(ctx context.Context) error {
	_, err := n.scrub(ctx)
	return err
}

// checkRecovery holds an order to this node's ledger.
func (n *Node) checkRecovery(ctx context.Context, order []byte) (ledger.Recovery, error) {
	var rec ledger.Recovery
	var seq uint64
	var last, cert gm.Digest
	var der []byte
	err := n.ledger.Read(ctx, func(v *ledger.View) error {
		seq, last = v.Chain(exchange.Authority)
		cert = v.SignCert(exchange.Authority)
		certs, err := ledger.DecodeCerts(v.Fact(ledger.FactCert, string(exchange.Authority)).Content)
		der = certs.Sign
		return err
	})
	if n.ledger.Size() == 0 {
		return rec, fmt.Errorf("%w: it holds none", governance.ErrLedgerShort)
	}
	if err != nil {
		return rec, err
	}
	now := n.clock()
	_, key, err := n.id.signing(der, now)
	if err != nil {
		return rec, fmt.Errorf("the authority's certificate: %w", err)
	}
	body, entries, err := ledger.OpenFrame(n.id.engine, order, key)
	switch {
	case err != nil:
		return rec, fmt.Errorf("%w: %w", governance.ErrRecovery, err)
	case body.Dept != exchange.Authority || body.Cert != cert || body.Origin != n.id.anchors.Origin:
		return rec, fmt.Errorf("%w: it is for the ledger %s, or signed under another certificate than this ledger has", governance.ErrRecovery, body.Origin)
	case entries[0].Fact == nil || entries[0].Fact.Type != ledger.FactRecovery:
		return rec, fmt.Errorf("%w: it is another order", governance.ErrRecovery)
	}
	if rec, err = ledger.DecodeRecovery(entries[0].Fact.Content); err != nil {
		return rec, fmt.Errorf("%w: %w", governance.ErrRecovery, err)
	}
	age := now.Sub(time.UnixMilli(entries[0].Origin))
	switch {
	case rec.Node != n.cfg.Department:
		return rec, fmt.Errorf("%w: %s is to go on", governance.ErrRecovery, rec.Node)
	case body.Seq != seq+1 || body.Prev != last:
		return rec, fmt.Errorf("%w: it is the authority's order %d, and this ledger has %d", governance.ErrRecoveryOld, body.Seq, seq)
	case age > recoveryWithin || age < -time.Minute:
		return rec, fmt.Errorf("%w: it was signed %v ago by this node's clock, and may be at most %v old", governance.ErrRecoveryOld, age.Round(time.Second), recoveryWithin)
	}
	return rec, n.holds(rec, true)
}

// holds compares the head of a recovery with this node's own tree. before is set while
// the replicated log may still bring more.
func (n *Node) holds(rec ledger.Recovery, before bool) error {
	if size := n.ledger.Size(); size < rec.Size && before {
		return nil
	}
	root, err := n.ledger.Root(rec.Size)
	if err != nil {
		return fmt.Errorf("%w: it has %d entries, the recovery %d", governance.ErrLedgerShort, n.ledger.Size(), rec.Size)
	}
	if root != rec.Root {
		return fmt.Errorf("%w: another root at %d", governance.ErrLedgerShort, rec.Size)
	}
	return nil
}

// noneAnswers asks the voters that are called lost, and takes it for an answer when
// anything listens where they should be: whoever is there could go on beside this node.
func (n *Node) noneAnswers(ctx context.Context, lost []exchange.Dept) error {
	members := n.members()
	d := net.Dialer{Timeout: reachWithin} // each: a silent address must not hide the next
	for _, dept := range lost {
		for _, addr := range []string{members[dept].Raft, members[dept].Peer} {
			conn, err := d.DialContext(ctx, "tcp", addr)
			if err == nil {
				return errors.Join(fmt.Errorf("%w: %s listens at %s", governance.ErrNotLost, dept, addr), conn.Close())
			}
		}
	}
	return nil
}

// recovered reports whether the order of a recovery has taken effect on this node's
// ledger. Its own log has been applied by then, so the ledger must be the one that
// the recovery names.
func (n *Node) recovered(order []byte) (bool, error) {
	ids, err := governance.OrderEntryIDs(order)
	if err != nil {
		return false, err
	}
	var f ledger.Frame
	if err := canon.Unmarshal(order, &f); err != nil {
		return false, err
	}
	first, err := ledger.DecodeEntry(f.Entries[0])
	if err != nil || first.Fact == nil || first.Fact.Type != ledger.FactRecovery {
		return false, fmt.Errorf("%w: it is another order: %w", governance.ErrRecovery, err)
	}
	rec, err := ledger.DecodeRecovery(first.Fact.Content)
	if err != nil {
		return false, err
	}
	if err := n.holds(rec, false); err != nil {
		return false, err
	}
	_, known, err := n.ledger.Lookup(exchange.Authority, ids[0])
	return known, err
}

// nobody replicates nothing: a ledger that is only read.
type nobody struct{}

func (nobody) Propose(context.Context, []byte) error { return ledger.ErrNotProposed }

// tellRecovery says in every member's log that the ledger was recovered, and whether
// what it went on from is in this node's own.
func (n *Node) tellRecovery(f *ledger.FactChange) {
	rec, err := ledger.DecodeRecovery(f.Content)
	if err != nil {
		n.log.Error("a recovery on the ledger does not read", "err", err)
		return
	}
	var lost []string
	for _, d := range rec.Lost {
		lost = append(lost, string(d))
	}
	n.log.Warn("the authority has recovered the ledger", "node", string(rec.Node), "size", rec.Size, "lost", strings.Join(lost, " "), "reason", rec.Reason)
}
