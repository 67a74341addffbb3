package publish

import (
	"testing"

	"xinqiao/exchange"
)

func TestOlderItemIsCalledOlder(t *testing.T) {
	t.Parallel()
	_, err := CompareCatalogues([]exchange.CatalogueItem{{Item: "a/b", Version: 2}},
		[]exchange.CatalogueItem{{Item: "a/b", Version: 1}})
	const want = "a/b: this is an older version of the item: the file has version 1, and the ledger has version 2: " +
		"put the current file back; or, to return to this entry on purpose, give it version 3"
	if err == nil || err.Error() != want {
		t.Errorf("got %v", err)
	}
}

func TestPublishedUnitStays(t *testing.T) {
	t.Parallel()
	catalogue := func(version uint32, field exchange.Field, unit string) []exchange.CatalogueItem {
		return []exchange.CatalogueItem{{Item: "tax/income", Version: version,
			Fields: []exchange.CatalogueField{{Name: field, Type: "number", Unit: unit}}}}
	}
	for _, c := range []struct {
		before, after string
		name          exchange.Field
		refused       bool
	}{
		{"元", "万元", "income", true},
		{"元", "", "income", true},
		{"元", "元", "income", false},
		{"", "元", "income", false},
		{"元", "万元", "income_wan", false},
	} {
		_, err := CompareCatalogues(catalogue(1, "income", c.before), catalogue(2, c.name, c.after))
		if (err != nil) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
