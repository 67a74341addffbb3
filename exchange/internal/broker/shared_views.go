package broker

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// SharedViews records the audited reads for which several members share one ledger entry.
type SharedViews struct{ b *Broker }

// SharedViewsOf returns a broker's SharedViews.
func SharedViewsOf(b *Broker) SharedViews { return SharedViews{b} }

// Recorder returns [Broker.View] for reads that author records on the ledger for all who know secret and begun. index
// is called with the entry of another member when this one has stored its record of it.
func (s SharedViews) Recorder(author exchange.Dept, secret []byte, begun time.Time,
	index func(ledger.Entry)) func(ctx context.Context, v exchange.Viewing, subject string) error {
	return s.b.views.Shared(author, secret, begun, index)
}

// Describe is [Broker.Viewed] for the entry of any member.
func (s SharedViews) Describe(author exchange.Dept, entry ledger.ID, v exchange.Viewing) (exchange.Viewing, error) {
	return s.b.views.DescribeEntry(author, entry, v)
}
