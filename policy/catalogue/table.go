package catalogue

import (
	"fmt"
	"slices"

	"xinqiao/exchange"
)

// table checks the declaration of an item that is delivered as a file. Such an item is about areas alone, so that a
// rule for looking up one person can never open a whole table.
func (c *item) table() {
	const manual = "see xinqiao manual integrate/tables"
	t := c.Table
	if t == nil {
		c.unless(!slices.Contains(c.About, exchange.Area), "/table", "an item about areas must declare a table", manual)
		return
	}
	c.unless(slices.Equal(c.About, []exchange.SubjectKind{exchange.Area}), "/about", "a table is about areas alone",
		`use ["area"], and add another item for single lookups`)
	c.unless(!c.NeedsLists() && c.NameField == "" && len(c.Documents) == 0 && c.MaterialType == "", "/table",
		"a table has no rows, params, nameField, documents or materialType", "leave them out")
	for i, f := range first(c.Fields) {
		at := fmt.Sprintf("/fields/%d", i)
		c.unless(f.Type != "image" && f.Type != exchange.PartType, at+"/type", "a table has no images or files",
			"share them in another item")
		c.unless(slices.Equal(f.Modes, []exchange.Mode{exchange.Value}), at+"/modes",
			"a table's fields are delivered as values", `use ["value"]`)
	}
	c.textField("/table/area", t.Area)
	c.textField("/table/person", t.Person)
	c.unless(t.Person == "" || t.Area != "" && t.Area != t.Person, "/table/area",
		"personal rows are delivered only to their own area", "name the field with each row's division code")
	c.unless(t.Area == "" || c.Conditions == nil || len(c.Conditions.Terms) == 0, "/conditions/terms",
		"flow-back may not have extra conditions", "remove the terms (Art. 24)")
}

func (c *item) textField(pointer string, name exchange.Field) {
	f, _ := c.Field(name)
	c.unless(name == "" || f.Type == "text" || f.Type == "code", pointer, "not a field of type text or code",
		"name one of the item's fields")
}
