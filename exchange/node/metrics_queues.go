package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"xinqiao/exchange/internal/core/jobs"
)

// queueCollector exports the statistics of the durable job queues.
type queueCollector struct {
	stats                func() []jobs.Stats
	depth, age, failures *prometheus.Desc
}

func newQueueCollector(stats func() []jobs.Stats) queueCollector {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, []string{"queue"}, nil)
	}
	return queueCollector{
		stats:    stats,
		depth:    desc("xinqiao_queue_depth", "Jobs that the queue's latest run found."),
		age:      desc("xinqiao_queue_age_seconds", "Age of the oldest due job in the queue."),
		failures: desc("xinqiao_queue_failures_total", "Failed attempts to read or handle the queue's jobs."),
	}
}

// Describe implements prometheus.Collector.
func (c queueCollector) Describe(ch chan<- *prometheus.Desc) {
	ch <- c.depth
	ch <- c.age
	ch <- c.failures
}

// Collect implements prometheus.Collector.
func (c queueCollector) Collect(ch chan<- prometheus.Metric) {
	for _, s := range c.stats() {
		ch <- prometheus.MustNewConstMetric(c.depth, prometheus.GaugeValue, float64(s.Depth), s.Name)
		ch <- prometheus.MustNewConstMetric(c.age, prometheus.GaugeValue, s.Age.Seconds(), s.Name)
		ch <- prometheus.MustNewConstMetric(c.failures, prometheus.CounterValue, float64(s.Failures), s.Name)
	}
}
