package health

import (
	"slices"

	"xinqiao/exchange"
)

// Reach says whether a node can connect to the peer port and the Raft port of others.
type Reach uint8

// The values are sent to other nodes.
const (
	ReachUnknown Reach = iota // not tested, or no response
	Reached
	Unreached
)

const (
	// cutOffRounds is how many probes of a member in a row must fail at the leader.
	cutOffRounds = 4
	// proofRounds is in how many of the latest of those rounds the successor must have reached the member. The leader
	// fails again after each success but the last, so a member that has merely restarted does not look cut off.
	proofRounds = 3
)

// An observation is what the leader has found out about one member in one round.
type observation struct {
	own    Reach // of the member, by the leader
	voters []offer
}

// An offer is another voter's response to the question whether it could take over.
type offer struct {
	dept     exchange.Dept
	reach    Reach // of the member and all voters, by this voter
	caughtUp bool
	healthy  bool
}

func (o observation) reachedBy(dept exchange.Dept) bool {
	return slices.ContainsFunc(o.voters, func(v offer) bool { return v.dept == dept && v.reach == Reached })
}

// successor returns the voter to which the leader should hand over after these rounds, or "" if it should stay.
func successor(rounds []observation) exchange.Dept {
	if len(rounds) < cutOffRounds {
		return ""
	}
	rounds = rounds[len(rounds)-cutOffRounds:]
	if slices.ContainsFunc(rounds, func(o observation) bool { return o.own != Unreached }) {
		return ""
	}
	proofs := rounds[cutOffRounds-proofRounds:]
	for _, candidate := range proofs[proofRounds-1].voters {
		proven := !slices.ContainsFunc(proofs, func(o observation) bool { return !o.reachedBy(candidate.dept) })
		if proven && candidate.caughtUp && candidate.healthy {
			return candidate.dept
		}
	}
	return ""
}
