package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"xinqiao/policy/misuse"
)

// flagCollector exports the number of open flags, with a series for every rule.
type flagCollector struct {
	open func() map[misuse.Rule]int
	desc *prometheus.Desc
}

func newFlagCollector(open func() map[misuse.Rule]int) flagCollector {
	return flagCollector{open, prometheus.NewDesc("xinqiao_review_flags_open",
		"Misuse flags that are neither muted, in review nor closed, by leading rule.", []string{"rule"}, nil)}
}

// Describe implements prometheus.Collector.
func (c flagCollector) Describe(ch chan<- *prometheus.Desc) { ch <- c.desc }

// Collect implements prometheus.Collector.
func (c flagCollector) Collect(ch chan<- prometheus.Metric) {
	open := c.open()
	for _, rule := range misuse.Rules() {
		ch <- prometheus.MustNewConstMetric(c.desc, prometheus.GaugeValue, float64(open[rule]), string(rule))
	}
}
