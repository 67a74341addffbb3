package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/replica"
)

// CaughtUp reports whether AwaitCurrent has succeeded since the node started, and no rollback has stopped it.
func (c *Cluster) CaughtUp() bool { return c.current.Load() && !c.rolledBack.Load() }

// checkRollback looks in a checkpoint for proof that this node's disk is an older copy. If no peer responded during
// startup, the proof arrives from the leader or in a comparison of tree heads. A restored node or a non-voter
// continues. Any other node fails and stays failed, although the checkpoint proves nothing once it has been recorded.
func (c *Cluster) checkRollback(note []byte) error {
	c.rollbackMu.Lock()
	defer c.rollbackMu.Unlock()
	if c.rolledBack.Load() {
		return replica.ErrForgotten
	}
	forgotten, err := c.host.Remember(note)
	if !forgotten {
		return nil // the ledger reports a malformed checkpoint
	}
	if err = errors.Join(err, c.Replica.ReportForgotten()); err == nil {
		err = c.unmark()
	}
	if err != nil {
		c.rolledBack.Store(true)
		c.host.Fail(ForgottenError(err))
	}
	return err
}

// beforeVote asks a candidate for proof of a rollback, unless this node has caught up with a leader since it started.
// A voter that was rolled back could otherwise elect a candidate that lacks committed entries. Each candidate is asked
// once, so one whose peer port is unreachable delays an election but does not prevent it.
func (c *Cluster) beforeVote(candidate exchange.Dept) error {
	if !c.opened.Load() {
		return errors.New("the node is starting")
	}
	if _, asked := c.candidates.LoadOrStore(candidate, struct{}{}); !asked && !c.current.Load() {
		ctx, cancel := context.WithTimeout(context.Background(), host.PeerTimeout) // a stopping node still votes
		defer cancel()
		notes, err := c.host.Peers.Notes(ctx, candidate)
		if err != nil {
			c.host.Log.Debug("failed to get a candidate's checkpoints", "dept", string(candidate), "err", err)
		}
		for _, note := range notes {
			if err := c.checkRollback(note); err != nil {
				return err
			}
		}
	}
	if c.rolledBack.Load() {
		return replica.ErrForgotten
	}
	if c.lacksLedger() {
		err := errors.New("this node started without the ledger, and does not vote until it has caught up")
		c.host.Log.Debug("refused a vote", "candidate", string(candidate), "err", err)
		return err
	}
	return nil
}

func (c *Cluster) lacksLedger() bool { return !c.current.Load() && c.host.LacksLedger() }

// waiting reports whether this node refuses to vote until it has caught up.
func (c *Cluster) waiting() bool { return c.Replica.Rejoins() || c.lacksLedger() }

// recall reports whether this node knows what it has cosigned. If no peer responded during startup, it asks the leader
// first: a new cosignature would destroy the proof of a rollback.
func (c *Cluster) recall(ctx context.Context) bool {
	if c.rolledBack.Load() {
		return false
	}
	if c.host.Recalled.Load() {
		return true
	}
	leader, err := c.otherLeader()
	if err != nil {
		return c.Replica.IsLeader() && !c.Replica.Rejoins()
	}
	notes, err := c.host.Peers.Notes(ctx, leader)
	for _, note := range notes {
		err = errors.Join(err, c.checkRollback(note))
	}
	if err == nil {
		c.host.Recalled.Store(true)
	}
	return err == nil
}

// AwaitCurrent returns once this node has verified what the newest checkpoint of the
// leader covers, or ctx ends. Its disk may be an older copy, with details that were
// erased since: until then no detail is shown, and no earlier answer handed out.
func (c *Cluster) AwaitCurrent(ctx context.Context) {
	for ctx.Err() == nil {
		err := c.awaitLeader(ctx)
		if err == nil {
			c.current.Store(true)
			return
		}
		c.host.Log.Debug("this node has not caught up with the leader yet", "err", err)
		host.Sleep(ctx, 200*time.Millisecond)
	}
}

func (c *Cluster) awaitLeader(ctx context.Context) error {
	asking, cancel := context.WithTimeout(ctx, host.PeerTimeout)
	defer cancel()
	leads := c.Replica.IsLeader()
	size, err := c.leadersSize(asking) // a deposed leader's checkpoint may not be the newest
	if err != nil {
		return err
	}
	if leads {
		return c.host.Ledger.AwaitVerified(ctx, size)
	}
	leader, err := c.otherLeader()
	if err != nil {
		return err
	}
	notes, err := c.host.Peers.Notes(asking, leader)
	for _, note := range notes { // none where too few members run to have ever cosigned one
		if head, malformed := checkpoint.Parse(note); malformed == nil && c.host.Mode == host.Passive {
			// The entries that show whose cosignature it has may be on their way. Without them, Accept stops the voting.
			_ = c.host.Ledger.AwaitVerified(asking, head.Size)
		}
		err = errors.Join(err, witness{c}.Accept(ctx, note))
	}
	return err
}

// catchUpTimeout is how long a caller waits for SyncWithLeader: longer than an election takes.
const catchUpTimeout = 8 * time.Second

// SyncWithLeader returns once this node has verified every entry that was committed before the call. The leader
// answers for that only under its lease.
func (c *Cluster) SyncWithLeader(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	for {
		size, err := c.leadersSize(ctx)
		if err == nil {
			err = c.host.Ledger.AwaitVerified(ctx, size)
		}
		if err == nil {
			return nil
		}
		if host.Sleep(ctx, 100*time.Millisecond); ctx.Err() != nil {
			return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "node.CatchUp", Err: err,
				Msg:  "this node is disconnected or behind, and may have missed withdrawals",
				Hint: "retry shortly; the node must be able to reach the other nodes"}
		}
	}
}

// Refresh fetches the entries that the leader may be holding back from this node. If the leader has just failed, it
// waits for the next one. In a longer outage the caller reads what is here, as on any replica.
func (c *Cluster) Refresh(ctx context.Context) {
	if self := c.host.Config.Department; !c.host.Ledger.Bystander(self) && !c.host.Ledger.Observer(self) {
		return
	}
	silence := c.Replica.Stats().LastContact
	if silence == 0 || silence >= catchUpTimeout { // zero before the first contact
		return
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout-silence)
	defer cancel()
	if err := c.SyncWithLeader(ctx); err != nil {
		c.host.Log.Debug("reading the ledger without the leader's newest entries", "err", err)
	}
}

// leadersSize returns a ledger size that covers every entry that was committed before the call.
func (c *Cluster) leadersSize(ctx context.Context) (uint64, error) {
	if c.Replica.IsLeader() {
		err := c.Replica.AwaitLease(ctx)
		return c.host.Ledger.Size(), err
	}
	leader, err := c.otherLeader()
	if err != nil {
		return 0, err
	}
	s, err := c.host.Peers.Status(ctx, leader)
	if err == nil && (s.Leader != leader || s.Halted) {
		err = fmt.Errorf("%s is no longer the leader", leader)
	}
	return s.Size, err
}

// otherLeader returns who leads, to a node that does not.
func (c *Cluster) otherLeader() (exchange.Dept, error) {
	leader := c.Replica.OtherLeader()
	if leader == "" {
		return "", errors.New("nobody leads")
	}
	return leader, nil
}

// NotCaughtUp is what a caller gets who asks for a detail too early.
func NotCaughtUp(op string) error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: op,
		Msg:  "this node has just started and may have missed erasures",
		Hint: "retry shortly; the node must be able to reach the other nodes"}
}
