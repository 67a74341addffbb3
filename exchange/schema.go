package exchange

import (
	"encoding/json"
	"fmt"
	"strings"
)

// SchemaDialect is the JSON Schema that Schema speaks.
const SchemaDialect = "https://json-schema.org/draft/2020-12/schema"

// Schema returns the JSON Schema of the item's records: an object with a text for each field, or
// null where the record has none. What the catalogue says of an item is all there is to it, so
// the version of the item is that of the schema.
func (c CatalogueItem) Schema() map[string]any {
	fields, required := map[string]any{}, []any{}
	for _, f := range c.Fields {
		fields[string(f.Name)] = f.schema()
		if f.Type != PartType {
			required = append(required, string(f.Name))
		}
	}
	s := map[string]any{"$schema": SchemaDialect,
		"$id":   fmt.Sprintf("urn:xinqiao:%s:%s:%d", c.Holder, c.Item, c.Version),
		"title": c.Title, "description": c.TitleEN, "type": "object", "properties": fields, "required": required, "additionalProperties": false}
	if c.NeedsLists() {
		s["$defs"] = c.listDefinitions()
	}
	return s
}

// listDefinitions describes the rows of one response and the parameters of a request. The schema itself is that of
// one row.
func (c CatalogueItem) listDefinitions() map[string]any {
	definitions := map[string]any{}
	if c.Rows != nil {
		var key []string
		for _, f := range c.KeyFields() {
			key = append(key, string(f.Name))
		}
		definitions["rows"] = map[string]any{"type": "array", "items": map[string]any{"$ref": "#"},
			"maxItems": json.Number(fmt.Sprint(c.Rows.Max)), "description": "Unique and ordered by " +
				strings.Join(key, ", ")}
	}
	const year, month = `(19|2[0-9])[0-9]{2}`, `-(0[1-9]|1[0-2])`
	params, required := map[string]any{}, []any{}
	for _, p := range c.Params {
		pattern := year
		if p.Type == ParamMonths {
			pattern = year + month + "/" + year + month
		}
		params[p.Name] = map[string]any{"title": p.Title, "description": p.TitleEN, "type": "string",
			"pattern": "^" + pattern + "$", "examples": []any{p.Type.Example()}}
		required = append(required, p.Name)
	}
	if len(params) > 0 {
		definitions["params"] = map[string]any{"type": "object", "properties": params, "required": required,
			"additionalProperties": false}
	}
	return definitions
}

func (f CatalogueField) schema() map[string]any {
	s := map[string]any{"title": f.Label(), "description": f.LabelEN(), "type": []any{"string", "null"},
		"minLength": json.Number("1")}
	switch f.Type {
	case "date":
		s["format"] = "date"
	case "number": // what a predicate can read
		s["pattern"], s["maxLength"] = `^-?(0|[1-9][0-9]*)(\.[0-9]+)?$`, json.Number("18")
	case PartType:
		s["contentMediaType"] = "application/json"
	}
	if len(f.Values) > 0 {
		values := []any{nil}
		for _, v := range f.Values {
			values = append(values, v)
		}
		s["enum"] = values
	}
	if f.Pattern != "" {
		s["pattern"] = "^(?:" + f.Pattern + ")$"
	}
	return s
}
