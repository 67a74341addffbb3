package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/status"
	"xinqiao/ledger"
)

// How long a sick node may take for a full report, before it reports only its fault.
const (
	readinessTimeout = time.Second
	metricsTimeout   = 2 * time.Second
	statusTimeout    = 7 * time.Second // the members and the other host may take two seconds each
)

// reportBreakers has a breaker for each report, because a fault may block only one of them.
type reportBreakers struct{ readiness, metrics, status health.Breaker }

// check is one condition of readiness.
type check struct {
	Name string `json:"name"`
	OK   bool   `json:"ok"`
	Why  string `json:"why,omitempty"`
	// Tolerance is how many more nodes may fail. Only the check of the cosigning quorum has it.
	Tolerance *int `json:"failureTolerance,omitempty"`
}

// readiness lists why this node can or cannot conduct exchanges now.
func (n *Node) readiness() []check {
	return status.Promptly(n.monitor, &n.breakers.readiness, readinessTimeout, func() []check { return allChecks(n) },
		func() []check { return []check{{Name: "health", Why: healthProblem(n.monitor)}} })
}

// healthProblem leaves out a wrong clock, with which a node can still append.
func healthProblem(m *status.Monitor) string {
	if fault, problem := m.Fault(); problem != nil && fault != health.Clock {
		return problem.Error()
	}
	return ""
}

// promptStatus serves xinqiao status.
func (p *pair) promptStatus(ctx context.Context) (admin.ClusterStatus, error) {
	type result struct {
		status admin.ClusterStatus
		err    error
	}
	n := p.node
	r := status.Promptly(n.monitor, &n.breakers.status, statusTimeout, func() result {
		s, err := p.clusterStatus(ctx)
		return result{s, err}
	}, func() result { return result{status: n.monitor.FaultReport()} })
	return r.status, r.err
}

func allChecks(n *Node) []check {
	sick := healthProblem(n.monitor)
	stats, raft := n.host.Ledger.Stats(), n.cluster.Replica.Stats()
	tolerance, cosigning := n.monitor.Cosigning()
	keys := ""
	if err := n.host.CheckKeys(); err != nil {
		keys = err.Error()
		if e, ok := errors.AsType[*exchange.Error](err); ok {
			keys = e.Msg + ": " + e.Hint
		}
	}
	facts := ""
	upgrading := n.host.Upgrade.Refusal()
	if n.publisher != nil && !n.published.Load() && upgrading == nil {
		facts = n.publisher.Blocker()
	}
	if tooOld, ok := errors.AsType[*ledger.TooOldError](n.host.Ledger.Halted()); ok { // the others would follow from it
		return []check{{Name: "version", Why: tooOld.Error()}}
	}
	checks := []check{
		{Name: "health", OK: sick == "", Why: sick},
		{Name: "leader", OK: raft.Leader != "",
			Why: cmp.Or(sick, "no leader is known: the voters have no quorum or cannot be reached")},
		{Name: "archive", OK: !n.cluster.NeedsArchive(),
			Why: "the other nodes have pruned entries that this node lacks, and no readable archive has them: " +
				"add an archive under archives in the configuration and restart (xinqiao manual operate/archive)"},
		{Name: "replica", OK: raft.CommitIndex-min(raft.CommitIndex, stats.Applied) < 100, Why: "this node is behind in applying entries"},
		{Name: "ledger", OK: !stats.Halted, Why: "the ledger has halted: it does not verify, or a write failed"},
		{Name: "watermark", OK: stats.Size-stats.Verified < 1000, Why: "this node is behind in verifying entries"},
		{Name: "facts", OK: facts == "", Why: facts},
		{Name: "store", OK: n.host.Store.Err() == nil, Why: "the store has failed"},
		{Name: "checkpoint", OK: n.cluster.CaughtUp(),
			Why: "this node has not verified the leader's latest checkpoint"},
		{Name: "membership", OK: !n.host.Withdrawn(), Why: "the sharing authority has withdrawn this department"},
		{Name: "keys", OK: keys == "", Why: keys},
		{Name: "cosigning", OK: cosigning == "", Why: cosigning, Tolerance: &tolerance},
	}
	if upgrading != nil {
		checks = append(checks, check{Name: "upgrade", Why: upgrading.Msg + ": " + upgrading.Hint})
	} else if err := n.restored.blocked.Load(); err != nil {
		checks = append(checks, check{Name: "restore", Why: err.Msg})
	}
	if deleted := n.host.DeletedData(); deleted != nil {
		checks = append(checks, check{Name: "files", Why: deleted.Error()})
	}
	for i := range checks {
		if checks[i].OK {
			checks[i].Why = ""
		}
	}
	return append(checks, n.pair.readiness()...)
}

// problems returns the reasons of the readiness checks that fail.
func (n *Node) problems() (reasons []string) {
	for _, c := range n.readiness() {
		if !c.OK && !slices.Contains(reasons, c.Why) {
			reasons = append(reasons, c.Why)
		}
	}
	return reasons
}

func failingChecks(checks []check) (names []string) {
	for _, c := range checks {
		if !c.OK {
			names = append(names, c.Name)
		}
	}
	return names
}

// Ready reports whether the node can conduct exchanges.
func (n *Node) Ready() bool { return len(n.problems()) == 0 }

// Progress returns how many ledger entries the node has applied, and how many of them it has verified and indexed.
func (n *Node) Progress() (applied, indexed uint64) {
	stats := n.host.Ledger.Stats()
	if n.pair.active == nil { // a standby has no index
		return stats.Size, stats.Verified
	}
	lag, _ := n.query.IndexLag()
	return stats.Size, stats.Verified - min(lag, stats.Verified)
}

// WaitReady blocks until the node is ready or ctx ends.
func (n *Node) WaitReady(ctx context.Context) error {
	for !n.Ready() {
		host.Sleep(ctx, 20*time.Millisecond)
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

// livez says that the process answers; readyz whether it can conduct exchanges,
// and why not.
func (n *Node) health(mux *http.ServeMux) {
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = w.Write([]byte("ok\n"))
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		n.monitor.NotePoll()
		checks := n.readiness()
		status := http.StatusOK
		for _, c := range checks {
			if !c.OK {
				status = http.StatusServiceUnavailable
			}
		}
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(checks) // the client is gone if it fails
	})
}
