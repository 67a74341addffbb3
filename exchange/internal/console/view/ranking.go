package view

import (
	"cmp"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
)

// MaxFigures limits a facet or a ranking to its largest parts.
const MaxFigures = 10

// Ranking lists the largest counts, each with the search that narrows f to it.
func Ranking[K comparable](f Filter, parameter string, counts map[K]int, name func(K) string) []web.Figure {
	return Largest(f, parameter, counts, name, MaxFigures)
}

// Largest is Ranking with another limit.
func Largest[K comparable](f Filter, parameter string, counts map[K]int, name func(K) string,
	limit int) (figures []web.Figure) {
	type count struct {
		key  K
		code string
		rows int
	}
	var list []count
	for key, n := range counts {
		list = append(list, count{key, fmt.Sprint(key), n})
	}
	slices.SortFunc(list, func(a, b count) int { return cmp.Or(b.rows-a.rows, cmp.Compare(a.code, b.code)) })
	for _, c := range list[:min(len(list), limit)] {
		address := f.With(parameter, c.code).Address()
		figures = append(figures, web.Figure{Label: name(c.key), Count: c.rows, Address: address})
	}
	return figures
}

// StaffName returns what people call an operator, with their department if it is another.
func StaffName(r *web.Request, dept exchange.Dept, id exchange.Operator) string {
	if dept == r.Self {
		return r.OperatorName(dept, id)
	}
	return r.Name(dept) + " " + string(id)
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
func (c *Reader) Usage(r *web.Request, f Filter, p Period, about map[string]string) (audit.Usage, error) {
	q, err := Query(r, f.During(p.From, p.To), Directory{})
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
