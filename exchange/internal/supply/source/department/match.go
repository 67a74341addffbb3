package department

import (
	"context"
	"fmt"
	"iter"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/policy"
)

// Match returns what one snapshot of an item's source says about each person, in their order, and the time of the data.
// people yields canonical citizen numbers with names. A source that cannot certify "no record" fails the whole match,
// with ErrHeld or ErrIncomplete. A lookup's timeout and concurrency limit do not apply.
func (d *Sources) Match(ctx context.Context, permit policy.Permit, item exchange.CatalogueItem,
	people iter.Seq2[string, string]) ([]exchange.Presence, time.Time, error) {
	l := d.of(item.Item)
	switch {
	case !permit.Valid() || permit.Item() != item.Item || permit.Holder() != item.Holder || !item.IsMatch():
		return nil, time.Time{}, source.ErrPermit
	case l == nil:
		return nil, time.Time{}, source.ErrUnattached
	case !l.items[item.Item].IsMatch():
		return nil, time.Time{}, source.ErrCircuitOpen // a new version of the catalogue is being published
	}
	x, asOf, err := l.system.(source.Matchable).CurrentIndex(ctx, item.Item) // checkMatch has refused the other kinds
	if err != nil {
		return nil, asOf, fmt.Errorf("match %s: %w", item.Item, err)
	}
	defer x.Close()
	found, err := x.Match(ctx, l.items[item.Item].CheckAge(asOf, l.office.Clock()), people)
	if err != nil {
		return nil, asOf, fmt.Errorf("match %s: %w", item.Item, err)
	}
	return found, asOf, nil
}
