package node

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"xinqiao/exchange/node/internal/expiry"
)

// healthCollector exports the readiness checks and the expiry inventory.
type healthCollector struct {
	readiness                 func() []check
	inventory                 *expiry.Inventory
	ready, tolerance, expires *prometheus.Desc
}

func newHealthCollector(readiness func() []check, inventory *expiry.Inventory) healthCollector {
	return healthCollector{readiness: readiness, inventory: inventory,
		ready: prometheus.NewDesc("xinqiao_ready", "1 if a check of /readyz passes.", []string{"check"}, nil),
		tolerance: prometheus.NewDesc("xinqiao_failure_tolerance",
			"Nodes that may still fail before exchanges stop; negative if they have stopped.", nil, nil),
		expires: prometheus.NewDesc("xinqiao_expiry_timestamp_seconds",
			"Earliest expiry of each kind in the node's inventory, Unix time.", []string{"kind", "renew"}, nil),
	}
}

// Describe implements prometheus.Collector.
func (c healthCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.ready, c.tolerance, c.expires} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (c healthCollector) Collect(ch chan<- prometheus.Metric) {
	for _, check := range c.readiness() {
		ch <- prometheus.MustNewConstMetric(c.ready, prometheus.GaugeValue, flag(check.OK), check.Name)
		if check.Tolerance != nil {
			ch <- prometheus.MustNewConstMetric(c.tolerance, prometheus.GaugeValue, float64(*check.Tolerance))
		}
	}
	seen := map[string]bool{} // the metrics need no login, so they name no system, rule or grant
	for _, e := range c.inventory.List(context.Background()) {
		if !seen[e.Kind] {
			ch <- prometheus.MustNewConstMetric(c.expires, prometheus.GaugeValue, unix(e.Expires), e.Kind, e.Renew)
		}
		seen[e.Kind] = true
	}
}
