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
	responded atomic.Pointer[time.Time] // its latest successful response
}

func (n *network) follower(id raft.ServerID) *follower {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.followers[id] == nil {
		n.followers[id] = &follower{}
		n.followers[id].responded.Store(new(time.Time))
	}
	return n.followers[id]
}

// AppendEntries implements raft.Transport. The library sends about seven heartbeats per timeout to every node, for
// the sake of the leader's lease. Non-voters are no part of the lease, and in a large exchange they are nearly all
// nodes, so they get a heartbeat only when they have had no other message for ReplicaPause.
func (n *network) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse) error {
	f := n.follower(id)
	for heartbeat := len(args.Entries) == 0 && args.PrevLogEntry == 0 && args.LeaderCommitIndex == 0; heartbeat; {
		f.nonVoter.Store(!n.cfg.Voter(exchange.Dept(id)))
		silence := time.Since(*f.responded.Load())
		if !f.nonVoter.Load() || silence >= n.cfg.ReplicaPause {
			break
		}
		select {
		case <-time.After(n.cfg.ReplicaPause - silence):
		case <-n.cfg.Stopping:
			return raft.ErrTransportShutdown
		}
	}
	err := n.NetworkTransport.AppendEntries(id, target, args, resp)
	if err == nil && resp.Success {
		f.responded.Store(new(time.Now()))
	}
	return err
}
