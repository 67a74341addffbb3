package catalogue_test

import (
	"encoding/json"
	"os"
	"testing"

	"xinqiao/exchange"
	"xinqiao/policy/catalogue"
)

func TestCheckTables(t *testing.T) {
	t.Parallel()
	type item = exchange.CatalogueItem
	example := func() (c item) {
		text, err := os.ReadFile("../../deploy/examples/flow-back/item.json")
		if err != nil || json.Unmarshal(text, &c) != nil {
			t.Fatal("the example is unreadable: ", err)
		}
		return c
	}
	if found := catalogue.Check(example()); found != nil {
		t.Fatal(found)
	}
	term := exchange.Term{Text: "仅限工作日", Basis: exchange.LegalBasis{Kind: "law", Title: "某法",
		Number: "主席令第一号", Article: "第一条"}}
	for pointer, spoil := range map[string]func(*item){
		"/table":             func(c *item) { c.Table = nil },
		"/about":             func(c *item) { c.About = append(c.About, exchange.Person) },
		"/table/area":        func(c *item) { c.Table.Area = "" },
		"/table/person":      func(c *item) { c.Table.Person = "since" },
		"/fields/2/type":     func(c *item) { c.Fields[2].Type = exchange.PartType },
		"/fields/2/modes":    func(c *item) { c.Fields[2].Modes = []exchange.Mode{exchange.Mask} },
		"/conditions/terms":  func(c *item) { c.Conditions.Terms = []exchange.Term{term} },
		"/privacyAssessment": func(c *item) { c.Privacy = nil },
	} {
		c := example()
		spoil(&c)
		if found := catalogue.Check(c); len(found) != 1 || found[0].Pointer != pointer {
			t.Errorf("%s: got %v", pointer, found)
		}
	}
	views := []exchange.View{{Field: "division", Mode: exchange.Value}, {Field: "citizen_no", Mode: exchange.Value}}
	offers := func(kind exchange.SubjectKind, v []exchange.View) bool {
		return catalogue.Offers(example(), kind, "housing-eligibility", v)
	}
	if !offers(exchange.Area, views) || offers(exchange.Area, views[:1]) || offers(exchange.Person, views) {
		t.Error("a table is offered exactly for an area, with the fields of area and person")
	}
}
