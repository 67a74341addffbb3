package search

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
)

const maxCursor = 256

type searchView struct {
	Filter   view.Filter
	ItemName string                  // what the item field shows: a name, unless it would mean other items too
	Text     string                  // of the search box, if it was refused
	Choices  map[string][]web.Option // by parameter
	Chips    []link                  // each leads to the search without one parameter
	Presets  []view.Preset
	Link     string // of the search, if it names no person, operator or case

	Table      view.Rows
	Chart      *view.Chart
	Facets     []facet
	Uncounted  int // rows whose operator and item this node does not know
	Unsearched exchange.Unsearched
	Missing    exchange.Missing
	First      string // address of the first page, on a later page
	Next       string
	Pages      web.Pager // instead of First and Next, in a sorted search
	CSV        string
	Evidence   string
	Review     string
}

type link struct{ Text, Address string }

// Lists, Fields and Hidden name the parameters that the form has as lists, as text fields, and without showing them.
func (searchView) Lists() []string {
	return []string{"department", "outcome", "purpose", "cases", "kind", "scope"}
}
func (searchView) Fields() []string {
	return []string{"operator", "case", "unit", "authority", "reason"}
}
func (searchView) Hidden() []string {
	return []string{"person", "requester", "holder", "about", "period", "sort"}
}

// Input returns the type of the field for a time, which shows the clock only if the filter has one.
func (v searchView) Input(name string) string {
	if len(v.Filter[name]) > len(time.DateOnly) {
		return "datetime-local"
	}
	return "date"
}

func newSearchView(r *web.Request, f view.Filter, d view.Directory) searchView {
	v := searchView{Filter: f, Choices: choices(r, f, d), ItemName: f["item"],
		Presets: view.Presets(r, f, "/console/ledger")}
	if name := d.Names(r, "item", f["item"]); f["item"] != "" && len(view.Meanings(d.Items, name)) == 1 {
		v.ItemName = name
	}
	for _, name := range view.FilterNames() {
		r.Form.Set(name, f[name])
		if f[name] == "" || name == "sort" {
			continue
		}
		value := d.Names(r, name, f[name])
		switch name {
		case "outcome", "cases", "kind", "scope":
			value = r.T(name + "." + value)
		case "period":
			if p, ok := view.NamedPeriod(value, r.Clock()); ok {
				value = r.T("period.named", view.PeriodTitle(r, value), p.Name(r))
			}
		case "from", "to":
			value = strings.Replace(value, "T", " ", 1)
		case "operator":
			dept := cmp.Or(f["requester"], f["department"])
			if dept != "" { // without one, the ID may be another department's too
				value = r.OperatorName(exchange.Dept(dept), exchange.Operator(value))
			}
		case "person":
			value = audit.Mask(r.Session.Recall(value))
		}
		v.Chips = append(v.Chips,
			link{r.T("filter.chip", label(r, name), value), f.With(name, "").Address()})
	}
	return v
}

// choices lists the values of each parameter that has a list. The empty code is the default.
func choices(r *web.Request, f view.Filter, d view.Directory) map[string][]web.Option {
	anyValue := web.Option{Value: "", Label: r.T("filter.any")}
	all := map[string][]web.Option{"department": {anyValue}, "purpose": {anyValue}, "outcome": {anyValue},
		"cases": {anyValue, {Value: view.NoCase, Label: r.T("cases.none")}},
		"kind":  {{Value: "", Label: r.T("kind.access")}, {Value: view.AllKinds, Label: r.T("kind.all")}},
		"scope": {{Value: "", Label: r.T("scope.own")}, {Value: view.AllScopes, Label: r.T("scope.all")}}}
	all["outcome"] = append(all["outcome"], r.Options("outcome", view.Outcomes()...)...)
	all["kind"] = append(all["kind"], r.Options("kind", view.Kinds()[1:]...)...)
	for _, name := range []string{"department", "item", "purpose"} {
		for _, t := range d.Of(name) {
			all[name] = append(all[name], web.Option{Value: t.Code, Label: r.Term(t)})
		}
		if code := f[name]; code != "" && !slices.ContainsFunc(all[name],
			func(c web.Option) bool { return c.Value == code }) {
			all[name] = append(all[name], web.Option{Value: code, Label: code}) // several, or no longer listed
		}
	}
	return all
}

func label(r *web.Request, parameter string) string {
	if parameter == "person" {
		return r.T("col.subject") // "filter.person" names the pseudonym in an audited read
	}
	return r.T("filter." + parameter)
}

// refuseSearch shows the form again, with what is wrong with it.
func refuseSearch(r *web.Request, f view.Filter, d view.Directory, text string, why error) error {
	v := newSearchView(r, f, d)
	v.Text = text
	return r.Render("ledger", v, why)
}

// search shows the result of the search in the request's address.
func (c *pages) search(r *web.Request) error {
	if token := r.Query("typed"); token != "" {
		typed, _ := url.ParseQuery(r.Session.Recall(token)) // empty once it is forgotten
		return c.followSearch(r, typed)
	}
	f, q, d, err := c.readSearch(r)
	if err != nil {
		return refuseSearch(r, f, d, "", err)
	}
	v := newSearchView(r, f, d)
	counts, err := c.findPage(r, q, &v)
	if err != nil {
		return err
	}
	v.Table.Empty = r.T("ledger.nomatch")
	if len(f) == 0 {
		v.Table.Empty = r.T("ledger.empty")
	}
	v.Unsearched = counts.Unsearched
	v.Missing = counts.Missing
	if v.Facets, v.Uncounted, err = c.detailFacets(r, f, q, counts.Rows); err != nil {
		return err
	}
	v.Facets = append(v.Facets, publicFacets(r, f, counts)...)
	if !q.OfPerson() && len(f) > 0 {
		v.Link = f.Address()
	}
	shown := f.Fixed(r.Clock()) // an export after midnight still has these rows
	if c.Audit != nil && counts.Rows > 0 {
		v.CSV = shown.At("/console/ledger/csv")
		v.Evidence = shown.At("/console/ledger/evidence")
		if v.Chart, err = c.histogram(r, shown, q); err != nil {
			return err
		}
	}
	if c.Decisions != nil && counts.Rows > 0 {
		v.Review = shown.At("/console/ledger/review")
	}
	return r.Render("ledger", v, nil)
}

// findPage puts the requested page of a search into v, and returns the search's counts.
func (c *pages) findPage(r *web.Request, q exchange.LedgerQuery, v *searchView) (exchange.LedgerCounts, error) {
	f := v.Filter
	if analysis, ok := c.Audit.(view.Analysis); ok {
		v.Table.Headings = headings(f)
		if f["sort"] != "" && f["sort"] != newestFirst {
			return c.findSorted(r, analysis, q, v)
		}
	}
	rows, next, counts, err := c.find(r, q)
	v.Table.Caption = r.T("ledger.caption", len(rows), counts.Rows)
	v.Table.Rows = rows
	if next != "" {
		v.Next = f.With("cursor", next).Address()
	}
	if r.URL.Query().Has("cursor") {
		v.First = f.Address()
	}
	return counts, err
}

// readSearch reads the filter in the request's address.
func (c *pages) readSearch(r *web.Request) (f view.Filter, q exchange.LedgerQuery, d view.Directory, err error) {
	f = view.ReadFilter(r.URL.Query())
	if d, err = c.Directory(r); err == nil {
		q, err = view.Query(r, f, d)
	}
	return f, q, d, err
}

// find returns the page of matching rows that the request's cursor names.
func (c *pages) find(r *web.Request, q exchange.LedgerQuery) (views []view.Row, next string,
	counts exchange.LedgerCounts, err error) {
	q.Page = exchange.Page{Cursor: r.Query("cursor"), Limit: view.PageSize}
	if len(q.Page.Cursor) > maxCursor {
		return nil, "", counts, web.Malformed("the cursor is malformed")
	}
	if counts, err = c.Ledger.Count(r.Context(), q); err != nil {
		return nil, "", counts, err
	}
	rows, next, err := c.Ledger.Search(r.Context(), r.Officer, q)
	for err == nil && len(rows) == 0 && next != "" && next != q.Page.Cursor { // one call scans a limited number of rows
		q.Page.Cursor = next
		rows, next, err = c.Ledger.Search(r.Context(), r.Officer, q)
	}
	if err == nil {
		views, err = c.Describe(r, rows)
	}
	return views, next, counts, err
}

// histogram charts the matches of a search. It returns nil if there are none.
func (c *pages) histogram(r *web.Request, f view.Filter, q exchange.LedgerQuery) (*view.Chart, error) {
	first, last, err := c.Audit.Span(q)
	if err != nil || first.IsZero() {
		return nil, err
	}
	periods := audit.Covering(first, last)
	counts, err := c.Audit.Histogram(q, periods)
	if err != nil {
		return nil, err
	}
	return view.TimeChart(r, r.T("chart.search"), f, periods, counts), nil
}
