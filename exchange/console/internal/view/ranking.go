package view

import (
	"cmp"
	"fmt"
	"slices"

	"xinqiao/exchange/console/internal/web"
	"xinqiao/exchange/internal/core/audit"
)

// MaxFigures limits a facet or a ranking to its largest parts.
const MaxFigures = 10

// Ranking lists the largest counts, each with the search that narrows f to it.
func Ranking[K comparable](f Filter, parameter string, counts map[K]int, name func(K) string) (figures []web.Figure) {
	for key, count := range counts {
		figures = append(figures,
			web.Figure{Label: name(key), Count: count, Address: f.With(parameter, fmt.Sprint(key)).Address()})
	}
	slices.SortFunc(figures,
		func(a, b web.Figure) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.Address, b.Address)) })
	return figures[:min(len(figures), MaxFigures)]
}

// share returns a figure as a percentage of the group's largest, for the width of its bar.
func share(g web.FigureGroup, f web.Figure) string {
	largest := slices.MaxFunc(g.Figures, func(a, b web.Figure) int { return a.Count - b.Count })
	return percent(float64(f.Count) / float64(max(largest.Count, 1)))
}

// LastDays returns the n days that end with today.
func LastDays(r *web.Request, n int) audit.Periods {
	start := audit.Floor(r.Clock(), audit.Day).AddDate(0, 0, 1-n)
	return audit.Periods{Start: start, Length: audit.Day, Count: n}
}

// Usage counts the accesses that match f during p. about describes the read in its record.
func (c *Reader) Usage(r *web.Request, f Filter, p audit.Periods, about map[string]string) (audit.Usage, error) {
	q, err := Query(r, f.During(p.Start, p.At(p.Count)), Directory{})
	if err != nil {
		return audit.Usage{}, err
	}
	return c.Audit.Usage(r.Context(), r.Officer, q, about)
}

// Totals lists the counts of the search f by outcome.
func Totals(r *web.Request, f Filter, sum audit.Counts) []web.Figure {
	figures := []web.Figure{{Label: r.T("figure.accesses"), Count: sum.Total(), Address: f.Address()}}
	for _, p := range parts(sum) {
		if slices.Contains(Outcomes(), p.outcome) {
			figures = append(figures, web.Figure{Label: r.T("outcome." + p.outcome), Count: p.count,
				Address: f.With("outcome", p.outcome).Address()})
		}
	}
	return figures
}
