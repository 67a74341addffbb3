package replica

import (
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// follower is what the leader's heartbeats and its pipeline share about one node.
type follower struct {
	nonVoter  atomic.Bool               // as of the latest heartbeat
	alive     atomic.Bool               // it responded to that heartbeat
	responded atomic.Pointer[time.Time] // when it last did to any message, if alive
}

func (n *network) follower(id raft.ServerID) *follower {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.followers[id] == nil {
		n.followers[id] = &follower{}
	}
	return n.followers[id]
}

// AppendEntries implements raft.Transport. The library sends about seven heartbeats per timeout to every node, even
// while entries flow. Here a heartbeat waits until the node has had no other message for a while.
func (n *network) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse) error {
	if n.silentIn(args.Term) {
		return errResigned
	}
	if len(args.Entries) > 0 || args.PrevLogEntry > 0 || args.LeaderCommitIndex > 0 {
		err := n.appendEntries(id, target, args, resp)
		n.cfg.Outages.replicated(id, err, n.follower(id).alive.Load())
		return err
	}
	f := n.follower(id)
	for pause := n.heartbeatPause(id, f); pause > 0; pause = n.heartbeatPause(id, f) {
		select {
		case <-time.After(pause):
		case <-n.cfg.Stopping:
			return raft.ErrTransportShutdown
		}
	}
	err := n.appendEntries(id, target, args, resp)
	f.responded.Store(new(time.Now()))
	f.alive.Store(err == nil)
	n.cfg.Outages.sent(id, err)
	return err
}

// heartbeatPause returns how much longer a heartbeat can wait. Voters renew the leader's lease, and keep the library's
// longest interval. Non-voters, which are nearly all nodes of a large exchange, only have to remember their leader.
func (n *network) heartbeatPause(id raft.ServerID, f *follower) time.Duration {
	interval := n.cfg.Heartbeat / 5
	switch {
	case n.bystander(id, f):
		interval = n.timeoutOf(id) * 4 / 5
	case n.cfg.Voter(exchange.Dept(id)):
		f.nonVoter.Store(false)
	default:
		f.nonVoter.Store(true)
		interval *= 3
	}
	if !f.alive.Load() { // only a heartbeat makes the library report that the node is back
		return 0
	}
	return interval - time.Since(*f.responded.Load())
}
