package catalogue

import (
	"slices"

	"xinqiao/exchange"
)

// match checks an item about rolls. It is an item of its own, so that no rule or grant for lookups opens a match.
func (c *item) match() {
	if !c.IsMatch() {
		return
	}
	c.unless(len(c.About) == 1, "/about", "a match is about rolls alone",
		`use ["roll"], and add another item for single lookups`)
	c.unless(!c.NeedsLists() && c.NameField == "" && len(c.Documents) == 0 && c.MaterialType == "", "/about",
		"a match has no rows, params, nameField, documents or materialType", "leave them out")
	isName := func(f exchange.CatalogueField) bool {
		return f.Name == exchange.MatchField && f.Type == "text" &&
			slices.Equal(f.Modes, []exchange.Mode{exchange.Exists})
	}
	c.unless(len(c.Fields) == 1 && isName(c.Fields[0]), "/fields", "a match discloses no values",
		`declare only the field name, with the type text and the modes ["exists"]`)
}
