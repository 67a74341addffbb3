package audit

import (
	"iter"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/index"
)

// A Pair is the two departments of an access.
type Pair struct{ Requester, Holder exchange.Dept }

// answered reports whether a row released a material or a "no record".
func answered(row index.Match) bool {
	return (row.Outcome() == exchange.Allowed || row.Outcome() == exchange.NoRecord) && row.Committed()
}

// Flows counts the answered requests of each pair.
func Flows(rows iter.Seq[index.Match]) map[Pair]int {
	flows := map[Pair]int{}
	for row := range rows {
		if answered(row) {
			requester, holder := row.Parties()
			flows[Pair{requester, holder}]++
		}
	}
	return flows
}

// A SharedItem is an item between two departments. Item is empty for the accesses whose detail this node lacks.
type SharedItem struct {
	Pair
	Item exchange.Item
}

// ItemUse is how a shared item was used.
type ItemUse struct {
	Counts   []Counts                     // by period
	LastUsed map[exchange.Field]time.Time // in an answered request
}

// Use is how items were used during some periods.
type Use struct {
	Items      map[SharedItem]ItemUse
	Incomplete bool // some of the periods' entries are in an archive that could not be read
}

// UseOf counts accesses by item and period, and finds when each field was last used. rows must lie within p.
func UseOf(rows iter.Seq[index.Match], p Periods) Use {
	type shape struct { // of requests for the same fields of one item, with the same outcome
		use   ItemUse
		views []exchange.View
		last  int64 // Unix ms
	}
	items, shapes := map[SharedItem]ItemUse{}, map[[3]index.Key]*shape{}
	start, length := p.Start.UnixMilli(), p.Length.Milliseconds()
	for row := range rows {
		if !row.Committed() {
			continue
		}
		group, itemKey, decision := row.RequestKeys()
		key := [3]index.Key{group, itemKey, decision}
		s := shapes[key]
		if s == nil {
			requester, holder := row.Parties()
			item := SharedItem{Pair{requester, holder}, exchange.Item(row.Text(itemKey))}
			if items[item].Counts == nil {
				items[item] = ItemUse{make([]Counts, p.Count), map[exchange.Field]time.Time{}}
			}
			s = &shape{use: items[item]}
			if shapes[key] = s; answered(row) {
				s.views = row.Views()
			}
		}
		s.last = row.Time().UnixMilli()
		s.use.Counts[(s.last-start)/length].add(row.Outcome())
	}
	for _, s := range shapes {
		for _, v := range s.views {
			if last := time.UnixMilli(s.last); last.After(s.use.LastUsed[v.Field]) {
				s.use.LastUsed[v.Field] = last
			}
		}
	}
	return Use{Items: items}
}
