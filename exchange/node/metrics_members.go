package node

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/node/internal/status"
)

// memberCollector exports this node's view of each member, so that a Prometheus that scrapes only this node can name
// a member that is down.
type memberCollector struct {
	host                     *host.Host
	monitor                  *status.Monitor
	up, lag, version, cosign *prometheus.Desc
}

func newMemberCollector(h *host.Host, m *status.Monitor) memberCollector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, append([]string{"member"}, labels...), nil)
	}
	return memberCollector{
		host: h, monitor: m,
		up:      desc("xinqiao_member_up", "1 if another member's node responded to this node's latest survey."),
		lag:     desc("xinqiao_member_lag_entries", "Entries that a reachable member has not verified yet."),
		version: desc("xinqiao_member_version_info", "Always 1; the version of a reachable member.", "version"),
		cosign:  desc("xinqiao_member_cosign_lagging", "1 if the member has not cosigned for over a minute."),
	}
}

// Describe implements prometheus.Collector.
func (c memberCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.up, c.lag, c.version, c.cosign} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (c memberCollector) Collect(ch chan<- prometheus.Metric) {
	lagging := c.host.Ledger.Stats().Lagging
	for _, m := range c.monitor.Latest() {
		gauge := func(d *prometheus.Desc, value float64, labels ...string) {
			labels = append([]string{string(m.Department)}, labels...)
			ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
		}
		gauge(c.cosign, flag(slices.Contains(lagging, m.Department)))
		// A node that no peer can reach must not vouch for itself.
		if m.Department != c.host.Config.Department {
			gauge(c.up, flag(m.Reachable))
		}
		if m.Reachable {
			gauge(c.lag, float64(*m.Lag))
			gauge(c.version, 1, m.Version)
		}
	}
}
