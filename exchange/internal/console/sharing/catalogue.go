package sharing

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/everyday"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// Sharing files the department's share requests. *approval.Service implements it.
type Sharing interface {
	Demands(ctx context.Context, holder exchange.Dept, item exchange.Item) ([]approval.Demand, error)
	Permitted(ctx context.Context, g governance.ShareInfo) (map[exchange.Item][]exchange.View, error)
	CheckApplication(ctx context.Context, a approval.Answer) error
	Apply(ctx context.Context, a approval.Answer, signed signing.Signed) (id string, err error)
}

// hasSharing reports whether the node has all that the pages about sharing need.
func (c *pages) hasSharing() bool {
	return c.Sharing != nil && c.Approvals != nil && c.Catalogue != nil && c.Traffic != nil &&
		c.Audit != nil
}

// catalogueAddress returns the address of an item's page.
func catalogueAddress(item *exchange.CatalogueItem) string {
	return "/console/catalogue/" + string(item.Holder) + "/" + string(item.Item)
}

type catalogueRow struct {
	Item   *exchange.CatalogueItem
	Access string           // own, granted, pending, suspended or lacking
	Fields []exchange.Field // a few; those that match the search come first
	Hits   int              // how many of Fields match
	Data   dataView
}

type catalogueView struct {
	Rows    []catalogueRow
	Total   int
	Pager   web.Pager
	Holders []web.Option
}

// accessByItem says for each item how far this department's best request or grant has come.
func accessByItem(r *web.Request, shares []governance.ShareInfo) func(*exchange.CatalogueItem) string {
	const lacking, suspended, pending, granted = 0, 1, 2, 3
	ranks := map[authority.ShareState]int{authority.ShareSuspended: suspended, authority.ShareAsked: pending,
		authority.ShareAgreed: pending, shareScheduled: pending, authority.ShareProvided: granted}
	best := map[heldItem]int{}
	for _, s := range shares {
		for _, i := range s.Items {
			key := heldItem{s.Provider, i.Item}
			best[key] = max(best[key], ranks[shareStatus(r, s)])
		}
	}
	names := []string{lacking: "lacking", suspended: "suspended", pending: "pending", granted: "granted"}
	return func(item *exchange.CatalogueItem) string {
		if item.Holder == r.Self {
			return "own"
		}
		return names[best[heldItem{item.Holder, item.Item}]]
	}
}

func (c *pages) cataloguePage(r *web.Request) error {
	items, err := c.Catalogue.Catalogue(r.Context())
	if err != nil {
		return err
	}
	shares, err := c.ownShares(r)
	if err != nil {
		return err
	}
	q, accessOf := r.URL.Query(), accessByItem(r, shares)
	passes := func(name, value string) bool { return q.Get(name) == "" || q.Get(name) == value }
	words := everyday.Parse(q.Get("q"))
	v := catalogueView{Holders: []web.Option{{Value: "", Label: r.T("filter.any")}}}
	var byField []catalogueRow // these follow the items that match by name
	for i := range items {
		item := &items[i]
		if i == 0 || items[i-1].Holder != item.Holder {
			v.Holders = append(v.Holders, web.Option{Value: string(item.Holder), Label: r.Name(item.Holder)})
		}
		row := catalogueRow{Item: item, Access: accessOf(item)}
		if !passes("holder", string(item.Holder)) || !passes("access", row.Access) {
			continue
		}
		missing := words.WithoutItem(item).Without(v.Holders[len(v.Holders)-1].Label)
		if len(missing) == 0 {
			v.Rows = append(v.Rows, row)
		} else if len(missing.WithoutFields(item.Fields...)) == 0 {
			byField = append(byField, row)
		}
	}
	v.Total = len(v.Rows) + len(byField)
	v.Rows, v.Pager = web.Paginate(r, append(v.Rows, byField...))
	for i := range v.Rows {
		v.Rows[i].pickFields(words)
	}
	c.addData(r, v.Rows)
	r.Form.Default(q)
	return r.Render("catalogue", v, nil)
}

func (row *catalogueRow) pickFields(words everyday.Search) {
	const shown = 6
	for _, f := range row.Item.Fields {
		at := len(row.Fields)
		if len(words.WithoutFields(f)) < len(words) {
			at, row.Hits = row.Hits, row.Hits+1
		}
		row.Fields = slices.Insert(row.Fields, at, f.Name)
	}
	row.Fields = row.Fields[:min(len(row.Fields), shown)]
}

// offered lists the views that the catalogue names for a field, least revealing first.
func offered(field exchange.CatalogueField) (views []exchange.View) {
	for _, mode := range slices.Sorted(slices.Values(field.Modes)) {
		predicates := []string{""}
		if mode == exchange.Predicate {
			predicates = field.Predicates
		}
		for _, p := range predicates {
			views = append(views, exchange.View{Field: field.Name, Mode: mode, Predicate: p})
		}
	}
	return views
}

// requestedItem returns the item in the request's path.
func (c *pages) requestedItem(r *web.Request) (*exchange.CatalogueItem, itemIndex, error) {
	index, err := c.itemIndex(r)
	item := index[heldItem{exchange.Dept(r.PathValue("holder")),
		exchange.Item(r.PathValue("class") + "/" + r.PathValue("name"))}]
	if err == nil && item == nil {
		err = web.NotFound()
	}
	return item, index, err
}

func (c *pages) catalogueItemPage(r *web.Request) error {
	item, index, err := c.requestedItem(r)
	if err != nil {
		return err
	}
	shares, err := c.ownShares(r)
	if err != nil {
		return err
	}
	rows := []catalogueRow{{Item: item, Access: accessByItem(r, shares)(item)}}
	c.addData(r, rows)
	v := struct {
		catalogueRow
		Shares []shareView
	}{catalogueRow: rows[0]}
	for _, s := range slices.Backward(shares) {
		if s.Provider == item.Holder &&
			slices.ContainsFunc(s.Items, func(i policy.GrantItem) bool { return i.Item == item.Item }) {
			v.Shares = append(v.Shares, viewShare(r, approval.Share{ShareInfo: s}, index))
		}
	}
	return r.Render("catalogue_item", v, nil)
}
