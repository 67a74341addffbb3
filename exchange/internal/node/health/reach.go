package health

import (
	"context"
	"errors"
	"slices"
	"sync"

	"xinqiao/exchange"
)

// proofTimeout is a voter's time to reach everybody. It is half of the leader's time for one member, so that a slow
// member cannot fail at the leader and pass at the voter.
const proofTimeout = callTimeout / 2

// A port is a way to test one of a member's ports.
type port func(context.Context, exchange.Dept) Reach

func (m *Monitor) peerPort(ctx context.Context, dept exchange.Dept) Reach {
	_, err := Query(ctx, m.cfg.Peers, dept)
	e, named := errors.AsType[*exchange.Error](err)
	switch {
	case err == nil:
		return Reached
	case named && e.Code != exchange.CodePeerDown && e.Code != exchange.CodeUnknownResult:
		return ReachUnknown // the member has responded, for example that it is busy
	}
	return Unreached
}

func (m *Monitor) raftPort(ctx context.Context, dept exchange.Dept) Reach {
	if m.cfg.Raft.ProbeMember(ctx, dept) != nil {
		return Unreached
	}
	return Reached
}

// reach tests a member for the leader.
func (m *Monitor) reach(ctx context.Context, member exchange.Dept) Reach {
	for _, test := range []port{m.peerPort, m.raftPort} {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		result := test(ctx, member)
		cancel()
		if result != Reached {
			return result
		}
	}
	return Reached
}

// prove tests whether this node could lead the given members and all voters. The first member is the one that the
// leader misses. It goes first because it is usually dead, and then the others are spared a handshake.
func (m *Monitor) prove(ctx context.Context, members []exchange.Dept) Reach {
	if len(members) > 1+maxHandovers || !m.cfg.Raft.Electable() {
		return ReachUnknown
	}
	ctx, cancel := context.WithTimeout(ctx, proofTimeout)
	defer cancel()
	others := slices.Concat(members[1:], m.otherVoters(members[0]))
	others = slices.DeleteFunc(others, func(dept exchange.Dept) bool { return dept == m.cfg.Self })
	if all(ctx, m.peerPort, members[:1]) && all(ctx, m.peerPort, others) &&
		all(ctx, m.raftPort, members[:1]) && all(ctx, m.raftPort, others) {
		return Reached
	}
	return Unreached
}

// all reports whether a port of every department is reached.
func all(ctx context.Context, test port, depts []exchange.Dept) bool {
	results := make([]Reach, len(depts))
	var wg sync.WaitGroup
	for i, dept := range depts {
		wg.Go(func() { results[i] = test(ctx, dept) })
	}
	wg.Wait()
	return !slices.ContainsFunc(results, func(r Reach) bool { return r != Reached })
}

// otherVoters lists the voters apart from this node and one member.
func (m *Monitor) otherVoters(except exchange.Dept) (depts []exchange.Dept) {
	for _, p := range m.cfg.Raft.Peers() {
		if p.Voter && p.Dept != m.cfg.Self && p.Dept != except {
			depts = append(depts, p.Dept)
		}
	}
	return depts
}
