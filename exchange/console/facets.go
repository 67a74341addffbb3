package console

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"xinqiao/exchange"
)

// maxFigures limits a facet or a ranking to its largest parts.
const maxFigures = 10

// ranking lists the largest counts, each with the search that narrows f to it.
func ranking[K comparable](f filter, parameter string, counts map[K]int, name func(K) string) (figures []figure) {
	for key, count := range counts {
		figures = append(figures, figure{name(key), count, f.with(parameter, fmt.Sprint(key)).address()})
	}
	slices.SortFunc(figures,
		func(a, b figure) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.Address, b.Address)) })
	return figures[:min(len(figures), maxFigures)]
}

// facets lists the ways to narrow a search, except by parameters that it has already.
func (c *console) facets(r *http.Request, f filter, n exchange.LedgerCounts) (groups []figureGroup) {
	page := c.frame(r)
	add := func(parameter string, figures []figure) {
		if (f[parameter] == "" || f[parameter] == allKinds) && len(figures) > 1 {
			groups = append(groups, figureGroup{page.T("filter." + parameter), figures})
		}
	}
	add("outcome", ranking(f,
		"outcome", n.Outcomes, func(o exchange.Outcome) string { return page.T("outcome." + o.String()) }))
	maps.DeleteFunc(n.Depts, func(d exchange.Dept, count int) bool { return d == c.cfg.Self && count == n.Rows })
	add("department", ranking(f, "department", n.Depts, page.Name))
	add("kind", ranking(f, "kind", n.Kinds, func(kind string) string { return page.T("kind." + kind) }))
	add("purpose", ranking(f, "purpose", n.Purposes, page.Purpose))
	return groups
}

// Share returns a figure as a percentage of the group's largest, for the width of its bar.
func (g figureGroup) Share(f figure) string {
	largest := slices.MaxFunc(g.Figures, func(a, b figure) int { return a.Count - b.Count })
	return percent(float64(f.Count) / float64(max(largest.Count, 1)))
}
