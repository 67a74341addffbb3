package metrics

import (
	"math"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"xinqiao/exchange/internal/core/jobs"
)

// Anybody may read the metrics before and after one person's request to a quiet node. A record takes more signatures,
// bytes and time than "no record", so the figures that measure that work are too coarse to show a single exchange.

// stepOf returns the multiple to which a counter is rounded down, or 0.
func stepOf(counter string) float64 {
	switch counter {
	case "xinqiao_crypto_operations_total":
		return 1024
	case "xinqiao_bbolt_commits_total":
		return 64
	case "xinqiao_crypto_bytes_total", "process_network_receive_bytes_total", "process_network_transmit_bytes_total":
		return 1 << 20
	}
	return 0
}

// rounded is a Gatherer that applies stepOf.
type rounded struct{ exact prometheus.Gatherer }

func (r rounded) Gather() ([]*dto.MetricFamily, error) {
	families, err := r.exact.Gather()
	for _, family := range families {
		step := stepOf(family.GetName())
		if step == 0 {
			continue
		}
		for _, m := range family.Metric {
			m.Counter = &dto.Counter{Value: new(step * math.Floor(m.Counter.GetValue()/step))}
		}
	}
	return families, err
}

const batchSize = 20

// A batchedHistogram takes in durations only batchSize at a time.
type batchedHistogram struct {
	histogram prometheus.Histogram

	mu      sync.Mutex
	pending []time.Duration
}

func (b *batchedHistogram) observe(took time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pending = append(b.pending, took)
	if len(b.pending) < batchSize {
		return
	}
	for _, d := range b.pending {
		b.histogram.Observe(d.Seconds())
	}
	b.pending = b.pending[:0]
}

// hideUnlessStuck empties the queues whose jobs depend on what the source had, unless a job is a minute overdue.
func hideUnlessStuck(q jobs.Stats) jobs.Stats {
	if (q.Name == "denials" || q.Name == "disposed") && q.Age < time.Minute {
		q.Depth = 0
		q.Age = 0
	}
	return q
}
