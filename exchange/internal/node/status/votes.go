package status

import (
	"context"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/peer"
)

// surveyVotes sets the Vote of the members with two hosts. It asks the standbys that vote, until wait returns.
func (m *Monitor) surveyVotes(ctx context.Context, members []admin.MemberStatus) (wait func()) {
	var queries sync.WaitGroup
	admitted := m.host.Members()
	for i := range members {
		dept := members[i].Department
		number := m.replica.VotingHost(dept)
		if number == 0 || admitted[dept].Standby.Raft == "" {
			continue
		}
		at := admitted[dept].Addresses(number)
		vote := &members[i].Vote
		*vote = admin.HostVote{Host: number, Raft: at.Raft, Standby: number != m.host.ActiveHost(dept)}
		if !vote.Standby {
			continue
		}
		queries.Go(func() {
			var err error
			report := m.health.Report()
			if dept != m.host.Config.Department || number != host.Number(m.host.Config) {
				report, err = m.queryStandby(ctx, dept, at.Peer)
			}
			vote.Unreachable = err != nil
			vote.Fault = string(report.Fault)
		})
	}
	return queries.Wait
}

// queryStandby uses a connection of its own, because the node's client calls only active hosts.
func (m *Monitor) queryStandby(ctx context.Context, dept exchange.Dept, addr string) (health.Report, error) {
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	client := peer.NewClient(peer.ClientConfig{Dial: m.host.Dial,
		Address: func(exchange.Dept) (string, bool) { return addr, true }})
	defer client.Close()
	return health.Query(ctx, client, dept)
}

// Replicates reports whether the host that has a member's vote is reachable and healthy.
func Replicates(m admin.MemberStatus) bool {
	_, replicates := votingHost(m)
	return replicates
}

// votingHost reports whether the host that has a member's vote responds, and whether it also replicates.
func votingHost(m admin.MemberStatus) (reachable, replicates bool) {
	if m.Vote.Standby {
		return !m.Vote.Unreachable, !m.Vote.Unreachable && m.Vote.Fault == ""
	}
	reachable = m.Voter && m.Reachable
	return reachable, reachable && !m.Halted && m.Fault == ""
}
