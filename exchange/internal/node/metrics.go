package node

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/node/standby"
	"xinqiao/exchange/internal/node/status"
)

// sample reports the node's health, and its other metrics unless a fault blocks them.
func (n *Node) sample(s metrics.Scrape) {
	fault, _ := n.monitor.Fault()
	s.Faults(n.host.Config.Department, fault, n.cluster.Replica.Leader(), n.monitor.Latest())
	for _, check := range n.readiness() {
		s.Gauge("ready", "1 if a check of /readyz passes.", metrics.Bool(check.OK), "check", check.Name)
		if check.Tolerance != nil {
			s.Gauge("failure_tolerance",
				"Nodes that may still fail before exchanges stop; negative if they have stopped.",
				float64(*check.Tolerance))
		}
	}
	dropped := n.host.LogDropped()
	for _, level := range []string{"debug", "info", "warn", "error"} {
		s.Counter("log_dropped_total", "Log lines that were dropped because the log could not be written, by level.",
			float64(dropped[level]), "level", level)
	}
	s.Replay(status.Promptly(n.monitor, &n.breakers.metrics, metricsTimeout,
		func() metrics.Recording { return metrics.Record(func(s metrics.Scrape) { sampleState(n, s) }) },
		func() metrics.Recording { return nil }))
}

// sampleState reports the node's own metrics, and then those of its domains.
func sampleState(n *Node, s metrics.Scrape) {
	h := n.host
	stats := h.Ledger.Stats()
	var lag uint64
	if n.pair.active != nil {
		lag, _ = n.query.IndexLag()
		n.backlog.sample(s)
		n.metrics.Peers.NameMembers()
		sampleQuotas(s, n.services.Consents)
		sampleLimits(s, h)
		s.Gauge("systems_not_after_timestamp_seconds",
			"Earliest expiry of a calling system's access, Unix time; 0 without systems.",
			metrics.Unix(systemsEnd(n.api.Systems())))
	}
	standby.Sample(s, h, n.pair.Role)
	s.Ledger(stats, lag)
	s.Raft(n.cluster.Replica.Stats())
	s.Store(h.Store.Stats())
	s.Crypto(h.ID, h.Endpoint.Stats())
	s.Members(h.Config.Department, n.monitor.Latest(), stats.Lagging)
	free, err := host.FreeSpace(h.Config)
	if err != nil {
		free = 0 // unknown counts as full
	}
	s.Gauge("disk_free_bytes", "Free disk space, in bytes.", float64(free))
	s.Gauge("backup_last_success_timestamp_seconds", "Start of the last successful backup, Unix time; 0 if none.",
		metrics.Unix(n.monitor.LastBackup()))
	seen := map[string]bool{}
	for _, e := range n.expiries.List(context.Background()) {
		if !seen[e.Kind] {
			s.Gauge("expiry_timestamp_seconds", "Earliest expiry of each kind in the node's inventory, Unix time.",
				metrics.Unix(e.Expires), "kind", e.Kind, "renew", e.Renew)
		}
		seen[e.Kind] = true
	}
	for _, part := range n.domains.parts {
		if part.Metrics != nil {
			part.Metrics(s)
		}
	}
}

// otherMembers lists the departments that this one can exchange with.
func otherMembers(h *host.Host) []exchange.Dept {
	return slices.DeleteFunc(h.Ledger.Members(), func(d exchange.Dept) bool { return d == h.Config.Department })
}
