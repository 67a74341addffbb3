package replica

import "github.com/hashicorp/raft"

// CommitIndex returns the position up to which this node knows the log to be committed. It never blocks.
func (r *Replica) CommitIndex() uint64 { return r.raft.CommitIndex() }

// Progress returns the position last applied, and whether later ones wait to be received, written, committed or
// applied. leaderCommit is the leader's CommitIndex, or 0. Progress never blocks.
func (r *Replica) Progress(leaderCommit uint64) (position uint64, pending bool) {
	if r.raft.State() == raft.Leader {
		leaderCommit = r.raft.LastIndex()
	}
	behind := r.raft.CommitIndex() < leaderCommit && !r.fetching.Load()
	return r.fsm.finished.Load(), behind || r.latency.writing.Load() || r.fsm.applying.Load()
}
