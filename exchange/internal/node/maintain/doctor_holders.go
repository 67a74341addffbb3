package maintain

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/lang"
)

// The reasons for findings about the data that this department requests. They never fail, because only the holder
// can repair them.
const (
	ReasonHolderDown    Reason = "holder-not-serving"
	ReasonHolderStale   Reason = "holder-stale"
	ReasonHolderUnknown Reason = "holder-unknown"
)

// A heldItem is an item at one holder.
type heldItem struct {
	holder exchange.Dept
	item   exchange.Item
}

// requests reports whether a use is this department's, and asks for an item that its holder lists.
func (d *doctor) requests(u impact.Use) bool {
	unlisted := slices.ContainsFunc(u.Faults, func(f impact.Fault) bool { return f.Cause == impact.NoItem })
	return u.Requester == d.cfg.Department && u.Holder != "" && u.Item != "" && !unlisted
}

// askHolders has the node ask the holders of the items that this department requests.
func (d *doctor) askHolders(ctx context.Context, s governance.Snapshot) overview.Holdings {
	query := admin.HoldingsQuery{Wait: true}
	for _, u := range slices.Concat(s.Uses, s.Endpoints) {
		if d.requests(u) && !slices.Contains(query.Holders, u.Holder) {
			query.Holders = append(query.Holders, u.Holder)
		}
	}
	holdings, err := admin.Holdings().Call(ctx, admin.NewClient(d.cfg.Data), query)
	if err != nil {
		return nil // the node runs an earlier release or is in upgrade mode, so every item is unknown
	}
	return holdings
}

// requestedItems reports each item of this department's grants and matters that is not known to be served.
func (d *doctor) requestedItems(s governance.Snapshot, holdings overview.Holdings) {
	requested := map[heldItem]bool{}
	for _, u := range s.Uses {
		if (u.Kind == impact.Grant || u.Kind == impact.Matter) && d.requests(u) {
			requested[heldItem{u.Holder, u.Item}] = true
		}
	}
	// A holder that does not report gets one finding for all its items.
	type group struct {
		holder exchange.Dept
		data   overview.Data
	}
	var groups []group
	items := map[group][]string{}
	for _, r := range slices.SortedFunc(maps.Keys(requested), func(a, b heldItem) int {
		return cmp.Or(cmp.Compare(a.holder, b.holder), cmp.Compare(a.item, b.item))
	}) {
		g := group{r.holder, holdings.Data(r.holder, r.item)}
		if g.data.State == overview.ItemServed {
			continue
		}
		if items[g] == nil {
			groups = append(groups, g)
		}
		items[g] = append(items[g], string(r.item))
	}
	for _, g := range groups {
		f := dataFinding("holder "+string(g.holder), g.data)
		f.describe(strings.Join(items[g], ", "), g.data.Text(d.clock()))
		d.found = append(d.found, f)
	}
}

// endpointData reports on an endpoint whose configuration is right, by the state of its item at the holder.
func (d *doctor) endpointData(u impact.Use, holdings overview.Holdings) {
	data := holdings.Data(u.Holder, u.Item)
	f := dataFinding("endpoint", data)
	f.Value = u.ID
	if f.State != FindingOK || !data.Time.IsZero() {
		f.describe(u.ID, data.Text(d.clock()))
	}
	d.found = append(d.found, f)
}

func dataFinding(check string, data overview.Data) Finding {
	switch {
	case data.Unknown():
		return Finding{Check: check, State: FindingUnknown, Reason: ReasonHolderUnknown}
	case data.State == overview.ItemServed:
		return Finding{Check: check, State: FindingOK}
	case data.State == overview.ItemStale:
		return Finding{Check: check, State: FindingWarn, Reason: ReasonHolderStale}
	}
	return Finding{Check: check, State: FindingWarn, Reason: ReasonHolderDown}
}

func (f *Finding) describe(what string, text lang.Text) {
	f.Value = what + ": " + text.EN
	f.ValueZH = what + "：" + text.ZH
}
