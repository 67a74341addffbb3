package replica

import (
	"errors"
	"io"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

var (
	errResigned   = errors.New("this node has given up the leadership")
	errAbstaining = errors.New("this node is sick and does not stand for election")
)

// Resign ends this node's leadership if the other voters that respond and are healthy form a quorum, and reports
// whether it did. A transfer would need Raft's main loop, which a hung write blocks. So the transport drops the
// leader's messages of this term, as a network may at any time, and the others elect a new leader.
func (r *Replica) Resign(healthy func(exchange.Dept) bool) bool {
	term := r.raft.CurrentTerm()
	if r.raft.State() != raft.Leader || r.net.silentIn(term) {
		return false
	}
	conf := r.configuration()
	var voters, able int
	for _, p := range conf {
		if !p.Voter {
			continue
		}
		voters++
		if p.Dept != r.cfg.Self && !r.silent(p.Dept) && healthy(departmentOf(p.Dept)) {
			able++
		}
	}
	if able <= voters/2 {
		return false
	}
	r.net.silentBelow.Store(term + 1)
	return true
}

// Abstain sets whether this node declines to stand for election or take the leadership over. It still votes.
func (r *Replica) Abstain(on bool) { r.net.abstaining.Store(on) }

// Electable reports whether this node would take the leadership over now.
func (r *Replica) Electable() bool { return r.net.checkCandidacy() == nil }

// resigned reports whether this node has resigned in the current term. Raft may not have noticed.
func (r *Replica) resigned() bool { return r.net.silentIn(r.raft.CurrentTerm()) }

func (n *network) silentIn(term uint64) bool { return term < n.silentBelow.Load() }

// checkCandidacy returns why this node must not become the leader, or nil. A vote that a muted node cast and has
// forgotten may have been in the same term.
func (n *network) checkCandidacy() error {
	switch {
	case n.cfg.Mute.muted():
		return errRejoining
	case n.abstaining.Load():
		return errAbstaining
	}
	return nil
}

// InstallSnapshot implements raft.Transport. A follower takes a snapshot as a sign of life, too.
func (n *network) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest,
	resp *raft.InstallSnapshotResponse, data io.Reader) error {
	if n.silentIn(args.Term) {
		return errResigned
	}
	return n.NetworkTransport.InstallSnapshot(id, target, args, resp, data)
}
