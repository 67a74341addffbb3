package search

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
)

// A facet shows its largest counts, and folds some more.
const (
	shownCounts = 6
	mostCounts  = 50
)

// A facet counts a search's rows by one parameter. Each count leads to the search that it counts.
type facet struct {
	Title       string
	Shown, More []web.Figure
	Omitted     int    // values beyond More
	Compare     string // address of the page that compares the operators
}

func newFacet(title string, figures []web.Figure, values int) facet {
	shown := min(len(figures), shownCounts)
	return facet{Title: title, Shown: figures[:shown], More: figures[shown:], Omitted: values - len(figures)}
}

// publicFacets lists the counts that need no access details, except by parameters that the search has already.
func publicFacets(r *web.Request, f view.Filter, n exchange.LedgerCounts) (list []facet) {
	add := func(parameter string, figures []web.Figure, values int) {
		open := f[parameter] == "" || f[parameter] == view.AllKinds
		if open && (values > 1 || values == 1 && parameter == "department" && f["operator"] == "") {
			list = append(list, newFacet(r.T("filter."+parameter), figures, values))
		}
	}
	outcome := func(o exchange.Outcome) string { return r.T("outcome." + o.String()) }
	kind := func(kind string) string { return r.T("kind." + kind) }
	maps.DeleteFunc(n.Depts, func(d exchange.Dept, count int) bool { return d == r.Self && count == n.Rows })
	add("outcome", figuresOf(f, "outcome", n.Outcomes, outcome), len(n.Outcomes))
	add("department", figuresOf(f, "department", n.Depts, r.Name), len(n.Depts))
	add("kind", figuresOf(f, "kind", n.Kinds, kind), len(n.Kinds))
	add("purpose", figuresOf(f, "purpose", n.Purposes, r.Purpose), len(n.Purposes))
	return list
}

func figuresOf[K comparable](f view.Filter, parameter string, counts map[K]int, name func(K) string) []web.Figure {
	return view.Largest(f, parameter, counts, name, mostCounts)
}

// detailFacets counts a search for accesses by operator and item. It also returns how many rows it could not count,
// because this node lacks their details.
func (c *pages) detailFacets(r *web.Request, f view.Filter, q exchange.LedgerQuery, rows int) ([]facet, int, error) {
	analysis, ok := c.Audit.(view.Analysis)
	if !ok || q.Kind != "access" || rows == 0 {
		return nil, 0, nil
	}
	counts, err := analysis.Breakdown(q)
	if exchange.Is(err, exchange.Unavailable) { // the rows can be listed all the same
		return nil, rows, nil
	}
	if err != nil {
		return nil, 0, err
	}
	titles, err := c.Titles(r)
	if err != nil {
		return nil, 0, err
	}
	var list []facet
	switch {
	case f["operator"] == "":
		list = append(list, operatorFacet(r, f, q, counts.Operators))
	case f["holder"] == "": // beside an operator, the count by department has only their own
		holders := figuresOf(f, "holder", counts.Holders, r.Name)
		list = append(list, newFacet(r.T("filter.holder"), holders, len(counts.Holders)))
	}
	if f["item"] == "" || len(counts.Items) > 1 {
		items := figuresOf(f, "item", counts.Items, titles.Item)
		list = append(list, newFacet(r.T("filter.item"), items, len(counts.Items)))
	}
	for _, n := range counts.Items {
		rows -= n
	}
	return slices.DeleteFunc(list, func(f facet) bool { return len(f.Shown) == 0 }), max(rows, 0), nil
}

func operatorFacet(r *web.Request, f view.Filter, q exchange.LedgerQuery,
	counts map[exchange.Dept]map[exchange.Operator]int) facet {
	var figures []web.Figure
	operators := 0
	for dept, staff := range counts {
		operators += len(staff)
		// Beside an operator, "department" means their employer. Another department that was asked for is the holder.
		theirs := f.With("department", string(dept))
		if asked := strings.Split(string(q.Dept), ","); q.Dept != "" && !slices.Contains(asked, string(dept)) {
			holders := slices.DeleteFunc(asked, func(holder string) bool {
				return q.Holder != "" && !slices.Contains(strings.Split(string(q.Holder), ","), holder)
			})
			theirs["holder"] = strings.Join(holders, " ")
		}
		name := func(id exchange.Operator) string { return view.StaffName(r, dept, id) }
		figures = append(figures, figuresOf(theirs, "operator", staff, name)...)
	}
	slices.SortFunc(figures,
		func(a, b web.Figure) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.Label, b.Label)) })
	v := newFacet(r.T("col.operator"), figures[:min(len(figures), mostCounts)], operators)
	v.Compare = view.Filter{}.With("period", f["period"], "from", f["from"], "to", f["to"]).At(operatorsAddress)
	return v
}
