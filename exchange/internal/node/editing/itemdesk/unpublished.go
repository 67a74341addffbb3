package itemdesk

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/lang"
)

// unpublished reads the items that xinqiao item add has written to the node's files, and that the node has not loaded.
type unpublished struct{ desk *Desk }

// UnpublishedReading returns the summary of how such an item's export is read, or nil if it cannot be read. It asks no
// database, because a page that is opened again would repeat a refused login until the account is locked.
func (u unpublished) UnpublishedReading(ctx context.Context, entry exchange.CatalogueItem) []lang.Text {
	cfg, err := host.Load(host.ConfigFile(u.desk.Host.Config))
	if err != nil {
		return nil
	}
	for name, c := range cfg.Sources {
		only, has := c.Only(entry.Item)
		if !has || only.Tables == nil {
			continue
		}
		cfg.Sources = map[string]department.Config{name: only}
		items := []exchange.CatalogueItem{entry}
		reports, _ := maintain.CheckItems(ctx, cfg, items, u.desk.Host.Clock, nil) // a report has its own error
		if i := slices.IndexFunc(reports, func(r quality.Report) bool { return r.Profile != nil }); i >= 0 {
			return describeProfile(reports[i].Profile).Summary
		}
	}
	return nil
}
