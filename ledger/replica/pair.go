package replica

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// VotingHost returns which of a department's hosts has its vote in Raft's latest configuration, or 0 if neither has.
func (r *Replica) VotingHost(dept exchange.Dept) ledger.Host {
	conf := r.configuration()
	for _, h := range []ledger.Host{ledger.FirstHost, ledger.SecondHost} {
		if hasVote(conf, ServerID(dept, h)) {
			return h
		}
	}
	return 0
}

// keepsVote reports whether id is a standby whose active host could not take the vote at once. The department would
// have none meanwhile.
func (c circle) keepsVote(id exchange.Dept, conf, members []Peer) bool {
	active := sibling(id)
	return hasVote(members, active) && !hasVote(conf, active) && (c.silent(active) || !c.caughtUp(departmentOf(id)))
}

// handOver returns the next step of a standby that was elected. Frames are forwarded to active hosts, so one of those
// has to lead. If only standbys vote, this one gives its active host a vote, and loses its own under that leader.
func (c circle) handOver(conf, members []Peer) change {
	var actives, standbys []Peer
	for _, p := range conf {
		switch {
		case !p.Voter || p.Dept == c.self || c.silent(p.Dept):
		case !hasVote(members, sibling(p.Dept)):
			actives = append(actives, p)
		case !c.silent(sibling(p.Dept)):
			standbys = append(standbys, p)
		}
	}
	if len(actives) > 0 {
		return change{"transfer", actives[c.round%len(actives)]} // in turn, because a sick one refuses
	}
	for _, p := range conf {
		p.Voter = true
		if p.Dept == sibling(c.self) && c.goesOnWithout(c.self, append(slices.Clone(conf), p), members) {
			return change{"promote", p}
		}
	}
	if len(standbys) > 0 && c.silent(sibling(c.self)) {
		return change{"transfer", standbys[0]}
	}
	return change{}
}
