package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"xinqiao/exchange/internal/core/event/webhook"
)

// webhookCollector exports the state of all webhooks together, because metrics must not name a system.
type webhookCollector struct {
	stats              func() map[string]webhook.Stats
	backlog, age, dead *prometheus.Desc
}

func newWebhookCollector(stats func() map[string]webhook.Stats) webhookCollector {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc("xinqiao_webhook_"+name, help, nil, nil)
	}
	return webhookCollector{stats,
		desc("backlog", "Events that a webhook has not accepted yet."),
		desc("oldest_seconds", "Age of the oldest event that a webhook has not accepted yet."),
		desc("dead_letters", "Events that are no longer retried for a webhook.")}
}

// Describe implements prometheus.Collector.
func (c webhookCollector) Describe(ch chan<- *prometheus.Desc) {
	ch <- c.backlog
	ch <- c.age
	ch <- c.dead
}

// Collect implements prometheus.Collector.
func (c webhookCollector) Collect(ch chan<- prometheus.Metric) {
	var all webhook.Stats
	for _, s := range c.stats() {
		all.Backlog += s.Backlog
		all.DeadLetters += s.DeadLetters
		all.Age = max(all.Age, s.Age)
	}
	ch <- prometheus.MustNewConstMetric(c.backlog, prometheus.GaugeValue, float64(all.Backlog))
	ch <- prometheus.MustNewConstMetric(c.age, prometheus.GaugeValue, all.Age.Seconds())
	ch <- prometheus.MustNewConstMetric(c.dead, prometheus.GaugeValue, float64(all.DeadLetters))
}
