package catalogue_test

import (
	"testing"

	"xinqiao/exchange"
	"xinqiao/policy/catalogue"
)

func TestCheckLists(t *testing.T) {
	t.Parallel()
	type item = exchange.CatalogueItem
	contributions := func() item { return sample(t, "contributions") }
	if found := catalogue.Check(contributions()); found != nil {
		t.Fatal(found)
	}
	for pointer, spoil := range map[string]func(*item){
		"/rows/key":              func(c *item) { c.Rows.Key = "other" },
		"/rows/max":              func(c *item) { c.Rows.Max = exchange.MaxRows + 1 },
		"/nameField":             func(c *item) { c.NameField = "employer_name" },
		"/params/0/type":         func(c *item) { c.Rows = nil },
		"/params/0/field":        func(c *item) { c.Params[0].Field = "amount" },
		"/params/1/name":         func(c *item) { c.Params = append(c.Params, c.Params[0]) },
		"/fields/0/predicates/0": func(c *item) { c.Fields[0].Predicates[0] = "sum(month)>=1" },
	} {
		c := contributions()
		spoil(&c)
		if found := catalogue.Check(c); len(found) != 1 || found[0].Pointer != pointer {
			t.Errorf("%s: got %v", pointer, found)
		}
	}
	// Permission for a value covers any predicate, but only a list has totals.
	total := []exchange.View{{Field: "spouse_name", Mode: exchange.Predicate, Predicate: "count(spouse_name)<=0"}}
	value := []exchange.View{{Field: "spouse_name", Mode: exchange.Value}}
	if !catalogue.Offers(sample(t, "marriage"), exchange.Person, "housing-eligibility", value) {
		t.Error("the sample does not offer the field's value")
	}
	if catalogue.Offers(sample(t, "marriage"), exchange.Person, "housing-eligibility", total) {
		t.Error("an item that is no list offers a count")
	}
}
