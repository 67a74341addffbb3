package publish

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// TestNoItemIsMissingMeanwhile changes catalogues at random, and has the ledger take the changes
// one by one in any order that it may: an item that stays is there all the time.
func TestNoItemIsMissingMeanwhile(t *testing.T) {
	t.Parallel()
	const dept = exchange.Dept("minzheng")
	rapid.Check(t, func(t *rapid.T) {
		held := map[string][]exchange.CatalogueItem{} // by key of the fact
		parts := func() (list [][]exchange.CatalogueItem) {
			for i := range ledger.MaxCatalogueParts {
				items, stands := held[ledger.CatalogueKey(dept, i)]
				if !stands {
					break
				}
				list = append(list, items)
			}
			return list
		}
		var before []exchange.Item
		for range 4 {
			var items []exchange.CatalogueItem
			for i := range 12 {
				if rapid.Bool().Draw(t, "listed") {
					items = append(items, exchange.CatalogueItem{Item: exchange.Item(fmt.Sprintf("class/item-%02d", i)), Holder: dept,
						Title: strings.Repeat("x", rapid.IntRange(1, 60_000).Draw(t, "size"))})
				}
			}
			first, then, err := catalogueFacts(dept, parts(), items)
			if err != nil {
				t.Fatal(err)
			}
			var now []exchange.Item
			for _, item := range items {
				now = append(now, item.Item)
			}
			for _, phase := range [][]ownFact{first, then} {
				for _, f := range rapid.Permutation(phase).Draw(t, "order") {
					var stands []exchange.CatalogueItem
					if len(f.content) > 0 {
						if err := canon.Unmarshal(f.content, &stands); err != nil || len(f.content) > ledger.MaxEntry {
							t.Fatalf("part of %d bytes: %v", len(f.content), err)
						}
					}
					if _, was := held[f.key]; was || len(stands) > 0 {
						held[f.key] = stands
					}
					all := slices.Concat(parts()...)
					for _, item := range before {
						if slices.Contains(now, item) && !slices.ContainsFunc(all, func(c exchange.CatalogueItem) bool { return c.Item == item }) {
							t.Fatalf("%s is nowhere while %s changes", item, f.key)
						}
					}
				}
			}
			if all := slices.Concat(parts()...); len(all) != len(items) {
				t.Fatalf("%d items stand where %d are listed", len(all), len(items))
			}
			before = now
		}
	})
}
