package broker

import (
	"context"
	"time"

	"xinqiao/exchange/internal/privacy/consent"
)

// NoticeStats counts the notices that nobody was told yet, and the consents about which
// people have to be asked.
type NoticeStats struct {
	Due, Deferred uint64
	Unheard       consent.Unheard
	Oldest        time.Time // since when the first of those due is due; zero without one
}

// NoticeStats counts them now. It reads a few bytes of each.
func (b *Broker) NoticeStats(ctx context.Context) (NoticeStats, error) {
	n, err := b.notices.Stats()
	s := NoticeStats{Due: n.Due, Deferred: n.Deferred, Oldest: n.Oldest}
	if err == nil {
		s.Unheard, err = b.consents.CountUnconfirmed(ctx)
	}
	return s, err
}
