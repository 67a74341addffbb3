package publish

import (
	"testing"

	"xinqiao/exchange"
)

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
