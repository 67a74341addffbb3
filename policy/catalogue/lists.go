package catalogue

import (
	"fmt"
	"slices"

	"xinqiao/exchange"
)

// rows checks the declaration of a list.
func (c *item) rows() {
	if c.Rows == nil {
		return
	}
	key, known := c.Field(c.Rows.Key)
	c.unless(known && key.Type != "image" && key.Type != exchange.PartType, "/rows/key",
		"not a field of type text, code, date or number",
		"name the field that tells one of a subject's rows from another")
	c.unless(c.Rows.Max >= 1 && c.Rows.Max <= exchange.MaxRows, "/rows/max", "it is missing, or too large",
		fmt.Sprintf("state how many rows one response may have, from 1 to %d", exchange.MaxRows))
	c.unless(c.NameField == "", "/nameField", "a list cannot check names: a mismatch would reveal that there is a row",
		"leave it out")
	if _, licence := c.Field(exchange.ECertField); licence {
		c.unless(c.Rows.Key == exchange.ECertField, "/rows/key", "licences are told apart by their identifier",
			"use "+string(exchange.ECertField))
	}
}

// keyPart checks a further field of a list's key.
func (c *item) keyPart(at string, f exchange.CatalogueField) {
	extends := c.Rows != nil && c.Rows.Key != f.Name && c.Rows.Key != exchange.ECertField
	c.unless(!f.KeyPart || extends && f.Type != "image" && f.Type != exchange.PartType, at+"/keyPart",
		"the field cannot extend a list's key",
		"set it in a list that is no licence, on a text, code, date or number other than rows.key")
}

// params checks the declarations of parameters.
func (c *item) params() {
	_, licence := c.Field(exchange.ECertField)
	c.unless(len(c.Params) == 0 || !licence, "/params", "a licence has no parameters", "leave them out")
	c.unless(len(c.Params) <= exchange.MaxParams, "/params", "there are too many",
		fmt.Sprintf("list at most %d", exchange.MaxParams))
	for i, p := range first(c.Params) {
		at := fmt.Sprintf("/params/%d", i)
		twice := slices.ContainsFunc(c.Params[:i], func(q exchange.Param) bool {
			return q.Name == p.Name || q.Field == p.Field
		})
		c.unless(exchange.Field(p.Name).Valid() && !twice, at+"/name",
			"it is malformed, or its name or field appears twice",
			"use lower-case letters, digits, underscores and hyphens, and each name and field once")
		c.among(at+"/type", string(p.Type), string(exchange.ParamYear), string(exchange.ParamMonths))
		c.text(at+"/title", p.Title)
		c.text(at+"/titleEn", p.TitleEN)
		f, _ := c.Field(p.Field)
		c.unless(f.Type == "date" || f.Type == "code" || f.Type == "number" && p.Type == exchange.ParamYear,
			at+"/field", "not a field of type date or code, or a number that is a year",
			"name the field with the row's year, month or date")
		c.unless(p.Type != exchange.ParamMonths || c.Rows != nil, at+"/type", "a range of months selects several rows",
			`declare the item as a list: "rows": {"key": FIELD, "max": N}`)
	}
}

// totals checks a field's predicates over the whole list.
func (c *item) totals(at string, f exchange.CatalogueField) {
	for i, predicate := range first(f.Predicates) {
		v := exchange.View{Field: f.Name, Mode: exchange.Predicate, Predicate: predicate}
		c.unless(c.Rows == nil || !v.IsTotal() || totalOffered(c.CatalogueItem, v),
			fmt.Sprintf("%s/predicates/%d", at, i),
			"not a count of this field, or a sum of this field of type number",
			"write it as in count(FIELD)<=0 or sum(FIELD)>=1200.50")
	}
}

// totalOffered reports whether a predicate over a whole list can be decided for the item.
func totalOffered(c exchange.CatalogueItem, v exchange.View) bool {
	total, ok := v.Total()
	f, _ := c.Field(v.Field)
	return ok && c.Rows != nil && (!total.Sum || f.Type == "number")
}
