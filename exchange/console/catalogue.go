package console

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/core/everyday"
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
func (c *console) hasSharing() bool {
	return c.cfg.Sharing != nil && c.cfg.Approvals != nil && c.cfg.Catalogue != nil && c.cfg.Traffic != nil &&
		c.cfg.Audit != nil
}

func (c *console) catalogueArea() area {
	if !c.hasSharing() {
		return area{}
	}
	return area{
		menu: []menuItem{{"catalogue.title", "/console/catalogue", anyAdministrator}},
		routes: []route{
			{"GET /console/catalogue", anyAdministrator, c.cataloguePage},
			{"GET /console/catalogue/{holder}/{class}/{name}", anyAdministrator, c.catalogueItemPage},
			{"GET /console/catalogue/{holder}/{class}/{name}/apply", approvers, c.applicationPage},
			{"POST /console/catalogue/{holder}/{class}/{name}/apply", approvers, c.apply},
		},
	}
}

// CatalogueAddress returns the address of an item's page.
func (frame) CatalogueAddress(item *exchange.CatalogueItem) string {
	return "/console/catalogue/" + string(item.Holder) + "/" + string(item.Item)
}

// Approver reports whether the officer may apply for data and decide on sharing.
func (f frame) Approver() bool { return approvers.has(f.Role) }

type catalogueRow struct {
	Item   *exchange.CatalogueItem
	Access string           // own, granted, pending, suspended or lacking
	Fields []exchange.Field // a few; those that match the search come first
	Hits   int              // how many of Fields match
}

type catalogueView struct {
	Rows    []catalogueRow
	Total   int
	Pager   listPager
	Holders []option
}

// accessByItem says for each item how far this department's best request or grant has come.
func (c *console) accessByItem(shares []governance.ShareInfo) func(*exchange.CatalogueItem) string {
	const lacking, suspended, pending, granted = 0, 1, 2, 3
	ranks := map[authority.ShareState]int{authority.ShareSuspended: suspended, authority.ShareAsked: pending,
		authority.ShareAgreed: pending, shareScheduled: pending, authority.ShareProvided: granted}
	best := map[heldItem]int{}
	for _, s := range shares {
		for _, i := range s.Items {
			key := heldItem{s.Provider, i.Item}
			best[key] = max(best[key], ranks[c.shareStatus(s)])
		}
	}
	names := []string{lacking: "lacking", suspended: "suspended", pending: "pending", granted: "granted"}
	return func(item *exchange.CatalogueItem) string {
		if item.Holder == c.cfg.Self {
			return "own"
		}
		return names[best[heldItem{item.Holder, item.Item}]]
	}
}

func foldText(s string) string { return strings.ToLower(width.Fold.String(s)) }

func (c *console) cataloguePage(w http.ResponseWriter, r *http.Request) error {
	items, err := c.cfg.Catalogue.Catalogue(r.Context())
	if err != nil {
		return err
	}
	shares, err := c.ownShares(r)
	if err != nil {
		return err
	}
	q, accessOf := r.URL.Query(), c.accessByItem(shares)
	passes := func(name, value string) bool { return q.Get(name) == "" || q.Get(name) == value }
	words := everyday.Parse(q.Get("q"))
	v := catalogueView{Holders: []option{{"", c.text(r, "filter.any")}}}
	var byField []catalogueRow // these follow the items that match by name
	for i := range items {
		item := &items[i]
		if i == 0 || items[i-1].Holder != item.Holder {
			v.Holders = append(v.Holders, option{string(item.Holder), c.frame(r).Name(item.Holder)})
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
	v.Rows, v.Pager = listPage(r, append(v.Rows, byField...))
	for i := range v.Rows {
		v.Rows[i].pickFields(words)
	}
	return c.formPage(w, r, "catalogue", v, q, nil)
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

// Offered lists the views that the catalogue names for a field, least revealing first.
func (frame) Offered(field exchange.CatalogueField) (views []exchange.View) {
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
func (c *console) requestedItem(r *http.Request) (*exchange.CatalogueItem, itemIndex, error) {
	index, err := c.itemIndex(r)
	item := index[heldItem{exchange.Dept(r.PathValue("holder")),
		exchange.Item(r.PathValue("class") + "/" + r.PathValue("name"))}]
	if err == nil && item == nil {
		err = c.nowhere(nil, r)
	}
	return item, index, err
}

func (c *console) catalogueItemPage(w http.ResponseWriter, r *http.Request) error {
	item, index, err := c.requestedItem(r)
	if err != nil {
		return err
	}
	shares, err := c.ownShares(r)
	if err != nil {
		return err
	}
	v := struct {
		catalogueRow
		Shares []shareView
	}{catalogueRow: catalogueRow{Item: item, Access: c.accessByItem(shares)(item)}}
	for _, s := range slices.Backward(shares) {
		if s.Provider == item.Holder &&
			slices.ContainsFunc(s.Items, func(i policy.GrantItem) bool { return i.Item == item.Item }) {
			v.Shares = append(v.Shares, c.viewShare(r, approval.Share{ShareInfo: s}, index))
		}
	}
	return c.page(w, r, http.StatusOK, "catalogue_item", v)
}
