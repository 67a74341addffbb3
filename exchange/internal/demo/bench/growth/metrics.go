package growth

import (
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
)

const (
	verifiedMetric = "xinqiao_ledger_verified_entries"
	cpuMetric      = "process_cpu_seconds_total"
	cyclesMetric   = "go_gc_duration_seconds_count"
	heapGoalMetric = "go_memstats_next_gc_bytes"
)

func (n *network) get(ctx context.Context, dept exchange.Dept, path string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, n.Site(dept).URL+path, nil)
	if err != nil {
		return "", err
	}
	resp, err := n.http.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return "", fmt.Errorf("read from %s: status %d", dept, resp.StatusCode)
	}
	page, err := io.ReadAll(resp.Body)
	return string(page), err
}

// metrics reads the named metrics from a node. Each must exist.
func (n *network) metrics(ctx context.Context, dept exchange.Dept, names ...string) (map[string]float64, error) {
	page, err := n.get(ctx, dept, "/metrics")
	if err != nil {
		return nil, err
	}
	values := map[string]float64{}
	for _, name := range names {
		_, rest, _ := strings.Cut(page, "\n"+name+" ")
		text, _, _ := strings.Cut(rest, "\n")
		if values[name], err = strconv.ParseFloat(text, 64); err != nil {
			return nil, fmt.Errorf("read %s from %s: %w", name, dept, err)
		}
	}
	return values, nil
}

// A node is idle when it uses less than idleCPU seconds of CPU in idleWindow.
const (
	idleWindow = 500 * time.Millisecond
	idleCPU    = 0.055
)

// awaitIdle waits until a node is idle, and returns its CPU time before the idle window.
func (n *network) awaitIdle(ctx context.Context, dept exchange.Dept) (float64, error) {
	before := math.Inf(-1)
	err := poll(ctx, idleWindow, func() (bool, error) {
		m, err := n.metrics(ctx, dept, cpuMetric)
		if err != nil || m[cpuMetric]-before < idleCPU {
			return true, err
		}
		before = m[cpuMetric]
		return false, nil
	})
	return before, err
}

// collectorSettings make the heap goal twice the live heap. A concurrent collection would also count the garbage
// that is allocated while it runs.
func collectorSettings() []string {
	return []string{"GOGC=100", "GOMEMLIMIT=off", "GODEBUG=gcstoptheworld=1"}
}

// liveHeap returns the bytes that survive garbage collection in a process with collectorSettings. A node has no
// endpoint that forces a collection, so liveHeap sends long liveness probes until their garbage has caused two: the
// second frees what sync.Pool kept through the first.
func (n *network) liveHeap(ctx context.Context, dept exchange.Dept) (float64, error) {
	probe := "/livez?" + strings.Repeat("x", 30<<10)
	for last := math.Inf(1); ; {
		m, err := n.metrics(ctx, dept, cyclesMetric)
		if err != nil {
			return 0, err
		}
		if last = min(last, m[cyclesMetric]+2); m[cyclesMetric] >= last {
			break
		}
		for range 100 {
			if _, err := n.get(ctx, dept, probe); err != nil {
				return 0, err
			}
		}
	}
	m, err := n.metrics(ctx, dept, heapGoalMetric) // the previous page may have read the goal before the collection
	return m[heapGoalMetric] / 2, err
}
