package cluster

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger/replica"
)

// newHealthMonitor returns a monitor of everything that an entry needs on its way into a checkpoint.
func (c *Cluster) newHealthMonitor() *health.Monitor {
	h := c.host
	signing := health.Probe{Fault: health.Keys, Passes: func(ctx context.Context) bool {
		ctx, cancel := context.WithTimeout(ctx, host.PeerTimeout)
		defer cancel()
		h.ProbeKeys(ctx)
		return !h.AgentDown()
	}}
	verifying := health.Progress(func() (uint64, bool) {
		verified := h.Ledger.Verified()
		return verified, verified < h.Ledger.Size()
	})
	publishing := health.Progress(func() (uint64, bool) { return c.rounds.Load(), c.Replica.IsLeader() })
	return health.New(health.Config{Self: h.Config.Department, Passive: h.Mode == host.Passive,
		Raft: activeHosts{c.Replica, h}, Peers: h.Peers, Dirs: []string{h.Config.Data, h.Config.Vault},
		LinkRound: h.LinkRound, Waiting: c.waiting,
		Probes: []health.Probe{signing, verifying, publishing}, Clock: h.Clock, Log: h.Log, Idle: h.Idle})
}

func newClockCheck(h *host.Host) *health.ClockCheck {
	others := func() []exchange.Dept {
		var voters, rest []exchange.Dept
		for dept, m := range h.Members() {
			switch {
			case dept == h.Config.Department:
			case m.Voter:
				voters = append(voters, dept)
			default:
				rest = append(rest, dept)
			}
		}
		return append(voters, rest...)
	}
	return &health.ClockCheck{Peers: h.Peers, Members: others, Clock: h.Clock, Log: h.Log}
}

// activeHosts lets the monitor, which knows departments, address Raft's servers, which are hosts.
type activeHosts struct {
	*replica.Replica
	host *host.Host
}

// ProbeMember implements health.Raft.
func (a activeHosts) ProbeMember(ctx context.Context, dept exchange.Dept) error {
	return a.Probe(ctx, replica.ServerID(dept, a.host.ActiveHost(dept)))
}

// TransferToMember implements health.Raft.
func (a activeHosts) TransferToMember(dept exchange.Dept) error {
	return a.TransferTo(replica.ServerID(dept, a.host.ActiveHost(dept)))
}
