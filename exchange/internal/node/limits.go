package node

import (
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
)

// maxLimitSeries bounds the series of the metric limit_reached.
const maxLimitSeries = 20

// limitsReached lists the holders that do not respond, and then who has recently reached a limit.
func limitsReached(h *host.Host) (list []fair.Reached) {
	for _, dept := range h.Peers.Silent() {
		list = append(list, fair.Reached{Name: string(dept), Limit: fair.HolderSilent})
	}
	return append(list, h.Limits.Recent()...)
}

func sampleLimits(s metrics.Scrape, h *host.Host) {
	const name, help = "limit_reached", "1 for a calling system or a holder that has reached a limit."
	list := limitsReached(h)
	named := list[:min(len(list), maxLimitSeries)]
	for _, r := range named {
		s.Gauge(name, help, 1, "name", r.Name, "limit", string(r.Limit))
	}
	s.Gauge(name, help, metrics.Bool(len(list) > len(named)), "name", "(other)", "limit", "(other)")
}
