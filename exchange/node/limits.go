package node

import (
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/node/internal/maintain"
	"xinqiao/exchange/node/internal/metrics"
)

// The reasons of findings about a system or a holder that is at a limit.
const (
	ReasonSystemRequests = maintain.ReasonSystemRequests
	ReasonSystemRate     = maintain.ReasonSystemRate
	ReasonSystemFiles    = maintain.ReasonSystemFiles
	ReasonSystemDenials  = maintain.ReasonSystemDenials
	ReasonHolderRequests = maintain.ReasonHolderRequests
	ReasonHolderSilent   = maintain.ReasonHolderSilent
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
	list := limitsReached(h)
	s.Gauge("limits_reached", "Limits that calling systems and holders have reached.", float64(len(list)))
	for _, r := range list[:min(len(list), maxLimitSeries)] {
		s.Gauge("limit_reached", "Always 1; a calling system or a holder that has reached a limit.", 1,
			"name", r.Name, "limit", string(r.Limit))
	}
}
