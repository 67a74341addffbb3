package index

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// indexOfDetails puts each detail into a segment of its own.
func indexOfDetails(details ...Detail) *Index {
	x := New(func(subject string) Tag {
		sum := gm.Emmansun().Sum([]byte(subject))
		return Tag(sum[:])
	})
	for i, d := range details {
		entry := fmt.Sprintf("%032x", i+1)
		x.Add(exchange.LedgerRow{Index: uint64(i) * x.width, Entry: entry, Kind: "access", Result: "committed",
			Time: time.Unix(1_800_000_000, 0), Author: "minzheng", Holder: "minzheng", Requester: "zhujian"})
		x.Open("minzheng", entry, d)
	}
	return x
}

func TestTablesMatchOnlyTheSubject(t *testing.T) {
	x := indexOfDetails(Detail{Subject: "wife", Case: "A"}, Detail{Subject: "area", Case: "B"},
		Detail{Subject: "area", Case: "B"}, Detail{Subject: "area", Case: "erased"})
	x.Erase("minzheng", fmt.Sprintf("%032x", 4))
	finder := x.WithTables([]uint64{3 * x.width, x.width})
	for q, want := range map[exchange.LedgerQuery]int{{Subject: "wife"}: 2, {Subject: "wife", Case: "B"}: 1,
		{Subject: "wife", Case: "C"}: 0, {Subject: "wife", Holder: "gongan"}: 0, {Case: "A"}: 1} {
		rows, _, err := finder.Search(q)
		matches := slices.Collect(finder.Matches(q))
		if count := finder.Count(q).Rows; err != nil || len(rows) != want || count != want || len(matches) != want {
			t.Errorf("%+v: %d rows, count %d, %d matches, %v; want %d", q, len(rows), count, len(matches), err, want)
		}
	}
}
