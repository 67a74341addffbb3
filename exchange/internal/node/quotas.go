package node

import (
	"context"
	"time"

	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/ledger"
)

// readQuotas returns the department's use of its quotas, or nothing while the ledger is behind or halted. Other
// checks report that.
func readQuotas(ctx context.Context, consents *consent.Manager) []ledger.Quota {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	list, _ := consents.Quotas(ctx)
	return list
}

func sampleQuotas(s metrics.Scrape, consents *consent.Manager) {
	for _, q := range readQuotas(context.Background(), consents) {
		s.Gauge("quota_used", "Use of a quota by this department; of one for each unit or pair, the highest.",
			float64(q.Used), "quota", q.Name)
		s.Gauge("quota_limit", "Limit of a quota.", float64(q.Limit), "quota", q.Name)
	}
}
