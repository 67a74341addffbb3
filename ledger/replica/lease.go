package replica

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

var (
	errNoLease       = errors.New("a quorum has not recently confirmed that this node leads")
	errStaleTransfer = errors.New("the leadership was offered by a former leader")
)

// leaseTime is how long a confirmation counts. A voter that has confirmed a message grants no vote for a whole
// heartbeat timeout, so the other half allows for clocks that run at different rates.
func leaseTime(heartbeat time.Duration) time.Duration { return heartbeat / 2 }

// An instant is a reading of two clocks, because neither alone shows how much time has passed. The monotonic one stops
// while the machine is suspended, and the wall clock can be set back.
type instant struct{ monotonic, wall time.Time }

func instantOf(t time.Time) instant { return instant{monotonic: t, wall: t.Round(0)} }

// age is the longer of the two clocks' results.
func (i instant) age() time.Duration { return max(time.Since(i.monotonic), time.Since(i.wall)) }

// lease is the evidence that no other node has been elected. The transport collects it, because the library checks its
// own lease on the goroutine that a hung write blocks. See DESIGN.md, "The leader's lease".
type lease struct {
	mu        sync.Mutex
	term      uint64
	sent      map[raft.ServerID]instant // when the newest message of term that a server confirmed was sent
	transfers int                       // TimeoutNow requests that await their response

	leaderTerm uint64 // the newest term in which another server has sent entries or heartbeats
	leader     string // that server
}

// confirm notes a response to a message that left no earlier than sent. Only a success restarts the follower's timer.
func (l *lease) confirm(id raft.ServerID, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
	sent time.Time) {
	if !resp.Success || resp.Term != args.Term {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if args.Term > l.term {
		l.term = args.Term
		l.sent = map[raft.ServerID]instant{}
	}
	if args.Term == l.term && sent.After(l.sent[id].monotonic) {
		l.sent[id] = instantOf(sent)
	}
}

// held reports whether a quorum of conf's voters has confirmed messages of term that were sent within duration.
func (l *lease) held(self exchange.Dept, conf []Peer, term uint64, duration time.Duration) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	var voters, confirmed int
	for _, p := range conf {
		if !p.Voter {
			continue
		}
		voters++
		if p.Dept == self || l.term == term && l.sent[raft.ServerID(p.Dept)].age() < duration {
			confirmed++
		}
	}
	return l.transfers == 0 && confirmed > voters/2
}

// checkSender refuses a transfer that was delayed until another leader, with a lease of its own, was elected.
func (l *lease) checkSender(command any) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch c := command.(type) {
	case *raft.AppendEntriesRequest:
		if c.Term > l.leaderTerm {
			l.leaderTerm = c.Term
			l.leader = string(c.ID)
		}
	case *raft.TimeoutNowRequest:
		if l.leaderTerm > 0 && l.leader != string(c.ID) {
			return errStaleTransfer
		}
	}
	return nil
}

// appendEntries sends one message, and counts its response towards the lease.
func (n *network) appendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse) error {
	sent := time.Now()
	err := n.NetworkTransport.AppendEntries(id, target, args, resp)
	if err == nil {
		n.lease.confirm(id, args, resp, sent)
	}
	return err
}

// TimeoutNow implements raft.Transport. Voters elect its recipient at once, so the lease ends before it is sent. Unless
// the recipient refuses, it may act at any later time, and this node resigns for the rest of the term.
func (n *network) TimeoutNow(id raft.ServerID, target raft.ServerAddress, args *raft.TimeoutNowRequest,
	resp *raft.TimeoutNowResponse) error {
	n.lease.mu.Lock()
	n.lease.transfers++
	term := n.lease.term
	n.lease.mu.Unlock()

	err := n.NetworkTransport.TimeoutNow(id, target, args, resp)

	n.lease.mu.Lock()
	defer n.lease.mu.Unlock()
	// The library transmits only an error's text.
	refused := err != nil && (err.Error() == errAbstaining.Error() || err.Error() == errRejoining.Error())
	if !refused && !n.silentIn(term) {
		n.silentBelow.Store(term + 1)
	}
	n.lease.transfers--
	return err
}

// AwaitLease returns nil once this node has applied every command that any leader had committed before the call. It
// sends no message. It fails at once unless this node holds the leader's lease.
func (r *Replica) AwaitLease(ctx context.Context) error {
	term := r.preparedTerm.Load()
	committed := r.raft.CommitIndex()
	// The lease is checked first: a transfer or an election that begins later fails one of the other checks, or is
	// later than this call.
	held := r.net.lease.held(r.cfg.Self, r.configuration(), term, leaseTime(r.cfg.Heartbeat))
	if !held || !r.IsLeader() || r.raft.CurrentTerm() != term {
		return errNoLease
	}
	for r.fsm.reached.Load() < committed { // a follower may have applied, and acknowledged, what is still queued here
		select {
		case <-ctx.Done():
			return fmt.Errorf("the leader has not applied all that it has committed: %w", ctx.Err())
		case <-time.After(time.Millisecond):
		}
	}
	return r.fault.get()
}
