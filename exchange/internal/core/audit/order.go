package audit

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger/index"
)

// A Column is what a list of entries can be sorted by.
type Column string

// The columns.
const (
	ByTime     Column = "time"
	ByOperator Column = "operator"
	ByItem     Column = "item"
	ByOutcome  Column = "outcome"
)

// An Order selects one page of a sorted list. Rows with the same value are newest first, and rows without one are last.
type Order struct {
	By         Column
	Descending bool
	// SortKey returns the text by which a value is sorted. dept is the department of an operator.
	SortKey     func(dept exchange.Dept, value string) string
	Skip, Limit int
}

// A run is the rows that have one value, oldest first.
type run struct {
	dept           exchange.Dept
	value, sortKey string
	indices        []uint64
}

// Sort returns the ledger indices of the page.
func Sort(rows iter.Seq[index.Match], o Order) (page []uint64) {
	runs := runsOf(rows, o.By)
	for _, r := range runs {
		if r.value != "" {
			r.sortKey = o.SortKey(r.dept, r.value)
		}
		if o.By != ByTime || o.Descending {
			slices.Reverse(r.indices)
		}
	}
	slices.SortFunc(runs, func(a, b *run) int {
		if a.value == "" || b.value == "" {
			return cmp.Compare(b.value, a.value)
		}
		order := cmp.Or(cmp.Compare(a.sortKey, b.sortKey), cmp.Compare(a.dept, b.dept), cmp.Compare(a.value, b.value))
		if o.Descending {
			return -order
		}
		return order
	})
	for _, r := range runs {
		skipped := min(o.Skip, len(r.indices))
		o.Skip -= skipped
		rest := r.indices[skipped:]
		page = append(page, rest[:min(len(rest), o.Limit-len(page))]...)
	}
	return page
}

func runsOf(rows iter.Seq[index.Match], by Column) []*run {
	type name struct {
		dept    exchange.Dept
		word    index.Key
		outcome exchange.Outcome
	}
	runs := map[name]*run{}
	for row := range rows {
		var n name
		switch by {
		case ByOperator:
			n.word = row.Keys().Operator
			if n.word != 0 {
				n.dept, _ = row.Parties()
			}
		case ByItem:
			_, n.word, _ = row.RequestKeys()
		case ByOutcome:
			n.outcome = row.Outcome()
		}
		r := runs[n]
		if r == nil {
			r = &run{dept: n.dept, value: row.Text(n.word)}
			if n.outcome != exchange.Undecided {
				r.value = n.outcome.String()
			}
			runs[n] = r
		}
		r.indices = append(r.indices, row.Index())
	}
	return slices.Collect(maps.Values(runs))
}
