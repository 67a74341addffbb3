package survey

import (
	"context"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/source/service"
)

// readItems returns the states of this department's published items, as its last probe or request has found them.
func (r *Reporter) readItems(ctx context.Context) ([]overview.Item, error) {
	listed, err := r.cfg.Member.Listed(ctx)
	if err != nil {
		return nil, err
	}
	loaded := map[exchange.Item]quality.Report{}
	for _, report := range r.cfg.Sources.Reports() {
		loaded[report.Item] = report
	}
	var faulty, served []overview.Item
	for _, l := range listed {
		if l.Holder != r.cfg.Member.Self || !l.InForce() {
			continue
		}
		report, configured := loaded[l.Item]
		item := overview.Item{Item: l.Item, State: stateOf(report), DataTime: report.AsOf.Truncate(time.Hour),
			Questions: len(report.Profile.OpenQuestions())}
		_, licence := l.Field(exchange.ECertField) // it is in the vault, even if none is issued yet
		if !configured && !licence && !r.cfg.Sources.Attached(*l.CatalogueItem) {
			item.State = overview.ItemFailing
		}
		if item.State == overview.ItemServed && item.Questions == 0 {
			served = append(served, item)
		} else {
			faulty = append(faulty, item)
		}
	}
	if len(faulty) > overview.MaxItems {
		return faulty[:overview.MaxItems], fmt.Errorf("%d items have faults", len(faulty))
	}
	all := append(faulty, served...)
	return all[:min(len(all), overview.MaxItems)], nil
}

// stateOf judges a source's report as doctor does.
func stateOf(r quality.Report) overview.ItemState {
	switch {
	case r.TooOld:
		return overview.ItemTooOld
	case r.Held || r.Incomplete != "":
		return overview.ItemHeld
	case r.Error != "" || r.Rows > 0 && r.Quarantined == r.Rows:
		return overview.ItemFailing
	}
	for _, c := range r.OpenChecks() {
		if c.Withholds != "" {
			return overview.ItemHeld
		}
	}
	notReloaded := r.Scanned && r.Warning != "" && r.Warning != service.WrongNameWarning
	if notReloaded || !r.Expires.IsZero() {
		return overview.ItemStale
	}
	return overview.ItemServed
}
