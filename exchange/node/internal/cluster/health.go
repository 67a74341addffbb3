package cluster

import (
	"context"

	"xinqiao/exchange/node/internal/health"
	"xinqiao/exchange/node/internal/host"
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
	return health.New(health.Config{Self: h.Config.Department, Passive: h.Mode == host.Passive, Raft: c.Replica,
		Peers: h.Peers, Dirs: []string{h.Config.Data, h.Config.Vault},
		Probes: []health.Probe{signing, verifying, publishing}, Clock: h.Clock, Log: h.Log, Idle: h.Idle})
}
