package search

import (
	"cmp"
	"strconv"
	"strings"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
)

// newestFirst is the order of a search without the parameter "sort". A minus sign means descending.
const newestFirst = "-" + string(audit.ByTime)

// headings returns the links that sort a search by each column, or reverse the order that it has.
func headings(f view.Filter) map[string]view.Heading {
	current := cmp.Or(f["sort"], newestFirst)
	links := map[string]view.Heading{}
	for _, column := range view.SortColumns() {
		state, next := "none", column
		switch current {
		case column:
			state = "ascending"
			next = "-" + column
		case "-" + column:
			state = "descending"
		}
		if next == newestFirst {
			next = ""
		}
		links[column] = view.Heading{State: state, Address: f.With("sort", next).Address()}
	}
	return links
}

// findSorted puts a page of a sorted search into v, and returns the search's counts.
func (c *pages) findSorted(r *web.Request, analysis view.Analysis, q exchange.LedgerQuery,
	v *searchView) (exchange.LedgerCounts, error) {
	counts, err := c.Ledger.Count(r.Context(), q)
	if err != nil {
		return counts, err
	}
	titles, err := c.Titles(r)
	if err != nil {
		return counts, err
	}
	last := max(1, (counts.Rows+view.PageSize-1)/view.PageSize)
	page, _ := strconv.Atoi(r.Query("page"))
	page = min(max(page, 1), last)
	column, descending := strings.CutPrefix(v.Filter["sort"], "-")
	order := audit.Order{By: audit.Column(column), Descending: descending, Skip: (page - 1) * view.PageSize,
		Limit: view.PageSize}
	order.SortKey = sortKey(r, order.By, titles)
	rows, err := analysis.Sorted(r.Context(), r.Officer, q, order)
	if err != nil {
		return counts, err
	}
	if page > 1 {
		v.Pages.Previous = v.Filter.With("page", strconv.Itoa(page-1)).Address()
	}
	if page < last {
		v.Pages.Next = v.Filter.With("page", strconv.Itoa(page+1)).Address()
	}
	v.Table.Caption = r.T("ledger.sorted", len(rows), counts.Rows, r.T("sort."+column),
		r.T("sort."+v.Table.Headings[column].State), page, last)
	v.Table.Rows, err = c.Describe(r, rows)
	return counts, err
}

// sortKey sorts values by the names that the page shows: Chinese ones by pinyin, and numbers in them by their value.
func sortKey(r *web.Request, by audit.Column, titles view.Titles) func(exchange.Dept, string) string {
	collator := collate.New(language.SimplifiedChinese, collate.Numeric)
	return func(dept exchange.Dept, value string) string {
		switch by {
		case audit.ByOperator:
			value = r.OperatorName(dept, exchange.Operator(value))
		case audit.ByItem:
			value = titles.Item(exchange.Item(value))
		case audit.ByOutcome:
			value = r.T("outcome." + value)
		}
		return string(collator.KeyFromString(new(collate.Buffer), value))
	}
}
