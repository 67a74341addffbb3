package sharing

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
)

// unpublishedReader is an optional part of Items.
type unpublishedReader interface {
	UnpublishedReading(ctx context.Context, entry exchange.CatalogueItem) []lang.Text
}

// An itemReading is the summary of how an item's data is read. It is empty if the node cannot tell.
type itemReading struct {
	Item    *exchange.CatalogueItem
	Summary []lang.Text
}

// firstReadings returns the readings of the items to which a change gives their first rule.
func (c *pages) firstReadings(r *web.Request, change approval.Change) (readings []itemReading, err error) {
	if len(change.Rules) == 0 || c.Items == nil || c.Rules == nil {
		return nil, nil
	}
	ruled := change.Before
	if book, err := c.Rules.InForce(r.Context()); err == nil { // rules that no longer load must not prevent their repair
		ruled = slices.Concat(ruled, book.Rules)
	}
	published, err := c.Items.Overview(r.Context(), r.Officer, "")
	if err != nil {
		return nil, err
	}
	for _, entry := range change.Vocabulary.Items {
		about := func(rule policy.Rule) bool { return rule.Item == entry.Item && rule.Provider == entry.Holder }
		if !slices.ContainsFunc(change.Rules, about) || slices.ContainsFunc(ruled, about) {
			continue
		}
		reading := itemReading{Item: &entry}
		at := slices.IndexFunc(published.Items, func(own offer.Item) bool { return own.Item == entry.Item })
		if at >= 0 {
			reading.Summary = published.Items[at].Report.Profile.Summary
		} else if reader, ok := c.Items.(unpublishedReader); ok {
			r.AllowSlow()
			reading.Summary = reader.UnpublishedReading(r.Context(), entry)
		}
		if at < 0 || reading.Summary != nil { // a published item without one is no table
			readings = append(readings, reading)
		}
	}
	return readings, nil
}
