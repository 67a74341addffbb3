package nodetest

import (
	"context"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/testkit/wait"
)

// Processes is a cluster whose nodes are xinqiao serve processes.
type Processes struct{ *demo.Cluster }

// StartProcesses runs every node of n with the program exe until the test ends, and waits until all are ready.
func StartProcesses(t *testing.T, n *demo.Network, exe string) Processes {
	t.Helper()
	c, err := demo.NewCluster(n, exe)
	check(t, err)
	t.Cleanup(c.Stop)
	for _, dept := range departments(n) {
		check(t, c.Start(dept))
	}
	p := Processes{c}
	p.Ready(t)
	return p
}

// Ready is like Cluster.Ready. It fails at once, with the node's log, if a process exits.
func (p Processes) Ready(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	defer cancel()
	check(t, p.WaitReady(ctx, p.running()...))
	p.Sync(t, p.running()...)
}

// Sync is like Cluster.Sync.
func (p Processes) Sync(t *testing.T, depts ...exchange.Dept) {
	t.Helper()
	progress := func(dept exchange.Dept) (applied, indexed uint64) { return scrapeProgress(t, p.Get, dept) }
	awaitEntries(t, progress, p.running(), depts)
}

func (p Processes) running() []exchange.Dept {
	return slices.DeleteFunc(departments(p.Network), func(d exchange.Dept) bool { return !p.Running(d) })
}
