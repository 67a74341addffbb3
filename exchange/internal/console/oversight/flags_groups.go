package oversight

import (
	"cmp"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
)

// A flag's page shows its largest groups, each with its first case numbers.
const (
	maxGroups     = 12
	maxGroupCases = 3
)

// A rowGroup is the rows of a flag that differ only in their time, subject and case number.
type rowGroup struct {
	view.Row             // the oldest
	Rows      []view.Row // oldest first
	Last      web.Time
	Subjects  int
	Cases     []exchange.Case
	CaseCount int
	Bases     int      // different consents or other legal bases
	Reasons   []string // that an administrator gave for revealing numbers

	// Of the oldest row. The notice and the names in its legal basis stay on the entry's page.
	Matter    string
	Assurance string
	Statutes  []exchange.Statute
}

// groupRows groups rows, which are oldest first. The largest group comes first.
func groupRows(rows []view.Row) []*rowGroup {
	type likeness struct {
		requester, holder                 exchange.Dept
		operator                          exchange.Operator
		item                              exchange.Item
		purpose                           exchange.Purpose
		kind, basis, outcome, result, who string
		noCase                            bool
	}
	var groups []*rowGroup
	known := map[likeness]*rowGroup{}
	for _, row := range rows {
		key := likeness{row.Requester, row.Holder, row.Operator, row.Item, row.Purpose, row.Kind, row.Basis,
			row.Outcome, row.Result, "", row.NoCase}
		if row.Viewing != nil {
			key.who = row.Viewing.By
		}
		if known[key] == nil {
			known[key] = &rowGroup{Row: row}
			groups = append(groups, known[key])
		}
		known[key].Rows = append(known[key].Rows, row)
	}
	for _, g := range groups {
		g.Last = g.Rows[len(g.Rows)-1].When
		g.Subjects = len(distinct(g.Rows, func(row view.Row) string { return row.Subject + row.Alias }))
		g.Bases = len(distinct(g.Rows, func(row view.Row) string { return row.Authority }))
		if g.Viewing != nil {
			g.Reasons = distinct(g.Rows, func(row view.Row) string { return row.Viewing.For["reveal"] })
		}
		cases := distinct(g.Rows, func(row view.Row) exchange.Case { return row.Case })
		g.CaseCount = len(cases)
		g.Cases = cases[:min(len(cases), maxGroupCases)]
	}
	slices.SortStableFunc(groups, func(a, b *rowGroup) int { return cmp.Compare(len(b.Rows), len(a.Rows)) })
	return groups
}

// distinct returns the different values that rows have, sorted.
func distinct[T ~string](rows []view.Row, value func(view.Row) T) (values []T) {
	for _, row := range rows {
		if v := value(row); v != "" {
			values = append(values, v)
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}

// addLegalBasis adds the matter and the legal basis of a group's oldest row, unless its detail was erased.
func (c *pages) addLegalBasis(r *web.Request, g *rowGroup) error {
	if !g.Open {
		return nil
	}
	grounds, err := c.Audit.DecisionInputs(r.Context(), g.Index, r.Lang)
	if exchange.Is(err, exchange.NotFound) {
		return nil
	}
	basis := cmp.Or(grounds.Basis, &audit.Basis{})
	g.Matter = grounds.Matter
	g.Assurance = string(basis.Assurance)
	g.Statutes = basis.Statutes
	return err
}
