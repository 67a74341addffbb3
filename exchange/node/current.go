package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/node/internal/host"
)

// becomeCurrent returns once this node has verified what the newest checkpoint of the
// leader covers, or ctx ends. Its disk may be an older copy, with details that were
// erased since: until then no detail is shown, and no earlier answer handed out.
func (n *Node) becomeCurrent(ctx context.Context) {
	for ctx.Err() == nil {
		err := n.hearLeader(ctx)
		if err == nil {
			n.current.Store(true)
			return
		}
		n.host.Log.Debug("this node does not know yet what it has missed", "err", err)
		host.Sleep(ctx, 200*time.Millisecond)
	}
}

func (n *Node) hearLeader(ctx context.Context) error {
	if n.replica.IsLeader() { // it leads only with all that was committed before
		return n.host.Ledger.AwaitVerified(ctx, n.host.Ledger.Size())
	}
	leader, err := n.otherLeader()
	if err != nil {
		return err
	}
	asking, cancel := context.WithTimeout(ctx, host.PeerTimeout)
	defer cancel()
	notes, err := n.host.Peers.Notes(asking, leader)
	for _, note := range notes { // none where too few members run to have ever cosigned one
		err = errors.Join(err, witness{n}.Accept(ctx, note))
	}
	return err
}

// levelWithin is how long a caller waits for levelWithLeader: longer than an election takes.
const levelWithin = 8 * time.Second

// levelWithLeader returns once this node has verified what the leader has applied by now. A leader that
// is cut off takes itself for one until its lease is over, half a second.
func (n *Node) levelWithLeader(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, levelWithin)
	defer cancel()
	for {
		size, err := n.leadersSize(ctx)
		if err == nil {
			err = n.host.Ledger.AwaitVerified(ctx, size)
		}
		if err == nil {
			return nil
		}
		if host.Sleep(ctx, 100*time.Millisecond); ctx.Err() != nil {
			return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "node.CatchUp", Err: err,
				Msg: "this node is cut off or behind, and does not know what was withdrawn meanwhile", Hint: "try again in a moment; it needs to reach the other departments' nodes"}
		}
	}
}

func (n *Node) leadersSize(ctx context.Context) (uint64, error) {
	if n.replica.IsLeader() {
		return n.host.Ledger.Size(), nil
	}
	leader, err := n.otherLeader()
	if err != nil {
		return 0, err
	}
	s, err := n.host.Peers.Status(ctx, leader)
	if err == nil && (s.Leader != leader || s.Halted) {
		err = fmt.Errorf("%s leads no longer", leader)
	}
	return s.Size, err
}

// otherLeader returns who leads, to a node that does not.
func (n *Node) otherLeader() (exchange.Dept, error) {
	leader := n.replica.Leader()
	if leader == "" || leader == n.host.Config.Department {
		return "", errors.New("nobody leads")
	}
	return leader, nil
}

// notCurrent is what a caller gets who asks for a detail too early.
func notCurrent(op string) error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: op,
		Msg: "this node has started and does not know yet which details were erased meanwhile", Hint: "try again in a moment; it needs to reach the other departments' nodes"}
}

// answers is the broker towards this department's systems.
type answers struct{ n *Node }

// Ask conducts one exchange.
func (a answers) Ask(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	if !a.n.current.Load() {
		return exchange.Answer{}, notCurrent("node.Ask")
	}
	return a.n.broker.Ask(ctx, system, key, q)
}

// Answered returns an earlier answer.
func (a answers) Answered(ctx context.Context, system, id string) (exchange.Answer, error) {
	if !a.n.current.Load() {
		return exchange.Answer{}, notCurrent("node.Answered")
	}
	return a.n.broker.Outcome(ctx, system, id)
}

// AskLater is Ask for a system that does not wait.
func (a answers) AskLater(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	if !a.n.current.Load() {
		return exchange.Answer{}, notCurrent("node.AskLater")
	}
	return a.n.broker.AskLater(ctx, system, key, q)
}

// Cancel takes back a question that is still open.
func (a answers) Cancel(ctx context.Context, system, id string) error {
	return a.n.broker.Cancel(ctx, system, id)
}
