package cluster

import (
	"context"
	"encoding/hex"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
)

// Snapshot returns the ledger's snapshot as this node has verified it.
func (c *Cluster) Snapshot(ctx context.Context) (governance.Snapshot, error) {
	s := governance.Snapshot{Format: governance.SnapshotFormat, Origin: c.host.Ledger.Origin()}
	s.Issuers = c.host.KnownIssuers()
	peers := c.Replica.Peers()
	var err error
	if s.Node, err = c.snapshotNode(); err != nil {
		return s, err
	}
	err = c.host.Ledger.Read(ctx, func(v *ledger.View) error {
		s.Baseline = v.Fact(ledger.FactBaseline, string(exchange.Authority)).Ref().Version
		s.CertVersion = v.Fact(ledger.FactCert, string(exchange.Authority)).Ref().Version
		seq, last := v.Chain(exchange.Authority)
		cert := v.SignCert(exchange.Authority)
		s.Seq, s.Last, s.Cert, s.Members = seq, hex.EncodeToString(last[:]), hex.EncodeToString(cert[:]), nil
		if f := v.Fact(ledger.FactRecovery, string(exchange.Authority)); f != nil {
			s.Recovery = f.Version
		}
		if f := v.Fact(ledger.FactWitnesses, string(exchange.Authority)); f != nil {
			s.Witnesses = &governance.SnapshotWitnesses{Version: f.Version}
			if f.Active {
				s.Witnesses.Named, _ = ledger.DecodeWitnesses(f.Content) // the ledger has checked the content
			}
		}
		s.Successions = v.Successions()
		s.Features = nil
		for _, f := range v.All(ledger.FactFeature) {
			s.Features = append(s.Features, ledger.FeatureOf(f.Key))
		}
		for _, f := range v.All(ledger.FactMember) {
			m := governance.SnapshotMember{Department: exchange.Dept(f.Key), Active: f.Active, Version: f.Version, Serial: f.Serial}
			var err error
			if m.Member, err = ledger.DecodeMember(f.Content); err != nil {
				return err
			}
			if certs := v.Fact(ledger.FactCert, f.Key); certs != nil {
				m.CertVersion, m.CertActive = certs.Version, certs.Active
				held, _ := ledger.DecodeCerts(certs.Content) // the ledger has checked the content
				m.Pending = held.Pending
			}
			m.Vote = voteOf(peers, m)
			s.Members = append(s.Members, m)
		}
		return nil
	})
	if err == nil {
		s.Signed, err = c.host.SignedMembers(ctx)
	}
	return s, err
}

func voteOf(peers []replica.Peer, m governance.SnapshotMember) governance.Vote {
	for _, p := range peers {
		switch signed := m.Active && m.Voter; {
		case p.Dept != m.Department:
		case p.Voter && signed:
			return governance.Votes
		case p.Voter:
			return governance.Unsigned
		case signed:
			return governance.Promised
		default:
			return governance.Replicates
		}
	}
	return governance.Absent
}

// Submit carries an order of the authority to the leader and returns what became
// of its entries on this node. An order that was committed before is found again.
func (c *Cluster) Submit(ctx context.Context, order []byte) ([]admin.Ordered, error) {
	entries, err := governance.OrderEntries(order)
	if err != nil {
		return nil, err
	}
	if err := c.checkFeatures(ctx, entries); err != nil {
		return nil, err
	}
	frame, err := c.recordParts(ctx, order, entries)
	if err != nil {
		return nil, err
	}
	if err := c.proposeOrder(ctx, frame, entries[0].ID); err != nil {
		return nil, err
	}
	var list []admin.Ordered
	for _, e := range entries {
		index, leaf, _, err := c.host.Ledger.Await(ctx, exchange.Authority, e.ID)
		if err != nil {
			return nil, fmt.Errorf("the change was committed but not applied here: another change came first, "+
				"or this node is behind: %w", err)
		}
		done := admin.Ordered{Entry: e.ID.String(), Index: index, Result: leaf.Result.String()}
		if leaf.Result != ledger.Committed {
			done.Slot = leaf.Slot.String()
		}
		list = append(list, done)
	}
	c.host.Log.Info("submitted a change signed by the authority", "entries", len(list))
	return list, nil
}

// recordParts records the parts that come with an order, and returns its frame.
func (c *Cluster) recordParts(ctx context.Context, order []byte, entries []ledger.Entry) (frame []byte, err error) {
	frame, attached, err := governance.SplitOrder(order)
	if err != nil {
		return nil, err
	}
	tree, err := governance.BaselineTree(c.host.ID.Engine, entries, attached)
	if err != nil {
		return nil, err
	}
	return frame, c.host.AppendParts(ctx, tree)
}

// proposeOrder retries an order until it is committed or rejected. The leader also rejects an order that it has
// already committed, so a rejection is final only if this node has caught up and still lacks the order.
func (c *Cluster) proposeOrder(ctx context.Context, order []byte, first ledger.ID) error {
	var rejection error
	for {
		if _, known, err := c.host.Ledger.Lookup(exchange.Authority, first); known || err != nil {
			return err
		}
		if rejection != nil {
			return explainRejection(exchange.AsError(rejection))
		}
		err := c.Replica.Propose(ctx, order)
		if err == nil {
			return nil
		}
		if cause := c.rejectionCause(order, err); cause != nil {
			err = c.SyncWithLeader(ctx)
			if err == nil {
				rejection = cause
				continue
			}
		}
		host.Sleep(ctx, orderRetry)
		if ctx.Err() != nil {
			return fmt.Errorf("this node cannot confirm whether the change is committed; "+
				"check with xinqiao member list, or submit the same file again at any node: %w", err)
		}
	}
}

// explainRejection tells the signer what to do. It leaves out the codes and operations of the ledger's internals.
func explainRejection(cause *exchange.Error) error {
	if cause.Kind == exchange.Conflict {
		return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeOutdated,
			Msg: "the change was signed from an outdated snapshot; sign again with a new one"}
	}
	why := &exchange.Error{Msg: cause.Msg, Err: cause.Err}
	return &exchange.Error{Kind: cause.Kind, Hint: cause.Hint, Msg: fmt.Sprintf(
		"the leader rejected the change (%s); if the snapshot was out of date, sign again with a new one", why)}
}

// rejectionCause returns why an order whose proposal failed cannot be accepted, or nil if a retry may succeed.
func (c *Cluster) rejectionCause(order []byte, failure error) error {
	switch exchange.KindOf(failure) {
	case exchange.Invalid, exchange.Forged, exchange.Conflict:
		return failure
	}
	// The peer protocol reports a sequence number that is already used as a temporary failure.
	if err := c.host.Ledger.CheckFrame(order); exchange.Is(err, exchange.Conflict) {
		return err
	}
	return nil
}

// orderRetry is the pause between two attempts to reach a leader.
const orderRetry = 200 * time.Millisecond

// snapshotNode describes this node.
func (c *Cluster) snapshotNode() (governance.SnapshotNode, error) {
	s := governance.SnapshotNode{Department: c.host.Config.Department, Leader: c.Replica.Leader(), Size: c.host.Ledger.Stats().Verified}
	root, err := c.host.Ledger.Root(s.Size)
	if err != nil {
		return s, err
	}
	s.Root = hex.EncodeToString(root[:])
	s.Term, s.Index, err = c.Replica.End()
	return s, err
}

// recovered reports whether the order of a recovery has taken effect on this node's
// ledger. Its own log has been applied by then, so the ledger must be the one that
// the recovery names.
func (c *Cluster) recovered(order []byte) (bool, error) {
	frames := ledger.RecoveryFrames(order)
	entries, err := governance.OrderEntries(frames[len(frames)-1])
	if err != nil {
		return false, err
	}
	first := entries[0]
	if first.Fact == nil || first.Fact.Type != ledger.FactRecovery {
		return false, fmt.Errorf("%w: the file contains another kind of change", governance.ErrRecovery)
	}
	rec, err := ledger.DecodeRecovery(first.Fact.Content)
	if err != nil {
		return false, err
	}
	if err := c.host.CheckRecoveryHead(rec, false); err != nil {
		return false, err
	}
	_, known, err := c.host.Ledger.Lookup(exchange.Authority, entries[0].ID)
	return known, err
}
