package replica

import (
	"strings"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Each host of a department is a Raft server of its own, with its own log and vote. The first has the department's
// name as its ID, and the second that name with secondSuffix. Config.Self, Config.Locate and the peers in a Config use
// these IDs. Certificates, and everything that a Replica reports, name departments.
const secondSuffix = "/2"

// ServerID returns the ID of a department's host.
func ServerID(dept exchange.Dept, h ledger.Host) exchange.Dept {
	if h == ledger.SecondHost {
		return dept + secondSuffix
	}
	return dept
}

// SplitServerID is the inverse of ServerID.
func SplitServerID(id exchange.Dept) (exchange.Dept, ledger.Host) {
	if dept, second := strings.CutSuffix(string(id), secondSuffix); second {
		return exchange.Dept(dept), ledger.SecondHost
	}
	return id, ledger.FirstHost
}

func departmentOf(id exchange.Dept) exchange.Dept {
	dept, _ := SplitServerID(id)
	return dept
}

// sibling returns the ID of the same department's other host.
func sibling(id exchange.Dept) exchange.Dept {
	dept, h := SplitServerID(id)
	return ServerID(dept, h.Other())
}

// eitherVotes reports whether a server or its sibling votes.
func eitherVotes(list []Peer, id exchange.Dept) bool {
	return hasVote(list, id) || hasVote(list, sibling(id))
}

// Peers returns the departments in Raft's latest configuration. Of two hosts it lists the voter, or else the first.
func (r *Replica) Peers() (list []Peer) {
	conf := r.configuration()
	for _, p := range conf {
		if dept := departmentOf(p.Dept); p.Voter || p.Dept == dept && !hasVote(conf, sibling(dept)) {
			list = append(list, Peer{dept, p.Addr, p.Voter})
		}
	}
	return list
}

// Leader returns the department that leads as far as this node knows, or "".
func (r *Replica) Leader() exchange.Dept {
	if r.resigned() {
		return ""
	}
	_, id := r.raft.LeaderWithID()
	return departmentOf(exchange.Dept(id))
}

// LeaderTerm returns the term of the leader that this node knows, or 0 if it knows none.
func (r *Replica) LeaderTerm() uint64 {
	if r.Leader() == "" {
		return 0
	}
	return r.raft.CurrentTerm()
}

// OtherLeader is Leader, but returns "" if this very host was elected. So if it returns this node's department, the
// other host leads.
func (r *Replica) OtherLeader() exchange.Dept {
	if _, id := r.raft.LeaderWithID(); exchange.Dept(id) != r.cfg.Self {
		return departmentOf(exchange.Dept(id))
	}
	return ""
}
