package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/replica"
)

// voteGrace is how long a department may go on voting whose membership the
// authority has changed: the leader takes its vote as soon as the others are a
// quorum without it.
const voteGrace = 10 * time.Minute

// signedVoters refuses while somebody votes whom no signed member entry names:
// heads agreed on by such a quorum are not cosigned.
func (c *Cluster) signedVoters() error {
	if c.host.Ledger.Size() == 0 {
		return nil
	}
	return refuseUnsigned(c.Replica.Stats().Unsigned, func(d exchange.Dept) bool { return c.host.Ledger.MemberChanged(d, voteGrace) })
}

// refuseUnsigned refuses when some of those who vote unsigned were not members until
// a moment ago.
func refuseUnsigned(unsigned []exchange.Dept, until func(exchange.Dept) bool) error {
	unsigned = slices.DeleteFunc(unsigned, until)
	if len(unsigned) == 0 {
		return nil
	}
	return &exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeLedgerBroken, Op: "node.Cosign",
		Msg: fmt.Sprintf("%v votes without a signed membership", unsigned), Hint: "compare the Raft configuration with the ledger's members"}
}

type witness struct{ cluster *Cluster }

func (w witness) Cosign(ctx context.Context, size uint64, root gm.Digest) (checkpoint.Cosignature, error) {
	if err := w.cluster.signedVoters(); err != nil {
		return checkpoint.Cosignature{}, err
	}
	if !w.cluster.recall(ctx) || w.cluster.host.RolledBack() { // it may have cosigned more than it remembers
		return checkpoint.Cosignature{}, headError("node.Cosign", ledger.ErrClosed)
	}
	c, err := w.cluster.host.Ledger.Cosign(ctx, size, root)
	return c, headError("node.Cosign", err)
}

func (w witness) Accept(ctx context.Context, note []byte) error {
	if err := w.cluster.checkRollback(note); err != nil {
		return headError("node.Accept", ledger.ErrClosed)
	}
	if err := w.cluster.host.Ledger.Accept(ctx, note); err != nil {
		return headError("node.Accept", err)
	}
	w.cluster.host.Recalled.Store(true)
	return nil
}

func (w witness) Heads() [][]byte { return w.cluster.host.Ledger.Heads() }

// requestRound asks the leader for a checkpoint. The leader's own PublishLoop needs no request.
func (c *Cluster) requestRound(ctx context.Context, size uint64) error {
	leader := c.Replica.OtherLeader()
	if leader == "" {
		return nil
	}
	return c.host.Peers.RequestRound(ctx, leader, size)
}

// round serves another node's requestRound.
func (c *Cluster) round(ctx context.Context, from exchange.Dept, size uint64) error {
	l := c.host.Ledger
	cosigned, _, _ := l.Checkpoint()            // 0 before the first
	omitted := size <= cosigned || l.Idle(from) // from the recipients of the checkpoint, perhaps
	l.Involve(from)
	c.Replica.Deliver(from)
	if err := l.AwaitCheckpoint(ctx, size); err != nil {
		return headError("node.Round", err)
	}
	if size == 0 || !omitted || slices.Contains(l.AppliedWitnesses(), from) {
		return nil
	}
	_, note, err := l.Checkpoint()
	if err != nil {
		return err
	}
	return c.host.Peers.Publish(ctx, from, note)
}

// cosigners sends each witness its entries before it asks for a cosignature.
type cosigners struct {
	ledger.Witnesses
	replica *replica.Replica
}

func (c cosigners) Cosign(ctx context.Context, dept exchange.Dept, size uint64,
	root gm.Digest) (checkpoint.Cosignature, error) {
	c.replica.Deliver(dept)
	return c.Witnesses.Cosign(ctx, dept, size, root)
}

// headError tells a peer what its tree head lacks. Whatever a peer sends is no
// internal error of this node, or one peer could fill this node's log with
// warnings.
func headError(op string, err error) error {
	switch {
	case errors.Is(err, checkpoint.ErrFormat):
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Msg: "this is not a checkpoint note", Err: err}
	case errors.Is(err, checkpoint.ErrQuorum):
		return &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeSignature, Op: op,
			Msg: "too few of the members that this node knows have cosigned the checkpoint", Err: err}
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled), errors.Is(err, ledger.ErrClosed):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: op,
			Msg: "this node has not verified these entries yet", Hint: "retry when it has caught up", Err: err}
	}
	return err
}
