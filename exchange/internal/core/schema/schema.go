package schema

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"

	"xinqiao/exchange"
)

// Records holds the records of an item to its schema. It is safe for concurrent use.
type Records struct {
	item   exchange.CatalogueItem
	schema *jsonschema.Schema
}

// Of reads the schema of an item.
func Of(item exchange.CatalogueItem) (*Records, error) {
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	s := item.Schema()
	id := s["$id"].(string)
	if err := c.AddResource(id, s); err != nil {
		return nil, fmt.Errorf("schema of %s: %w", item.Item, err)
	}
	compiled, err := c.Compile(id)
	if err != nil {
		return nil, fmt.Errorf("schema of %s: %w", item.Item, err)
	}
	return &Records{item: item, schema: compiled}, nil
}

// Flaw is a field that is not as its item says. It tells no value.
type Flaw struct {
	Field exchange.Field
	Wrong string // what is wrong with it, and what was expected
}

// Flaws lists flaws in the catalogue's order of fields; as an error it names them all.
type Flaws []Flaw

// Error names each field and what was expected of it.
func (f Flaws) Error() string {
	var lines []string
	for _, flaw := range f {
		lines = append(lines, fmt.Sprintf("field %s %s", flaw.Field, flaw.Wrong))
	}
	return strings.Join(lines, "; ")
}

// Check returns what keeps values from being a record of the item, nil when nothing does. An
// empty value says that there is none.
func (r *Records) Check(values map[exchange.Field]string) Flaws {
	record := make(map[string]any, len(values))
	for name, value := range values {
		record[string(name)] = nil
		if value != "" {
			record[string(name)] = value
		}
	}
	var invalid *jsonschema.ValidationError
	if !errors.As(r.schema.Validate(record), &invalid) {
		return nil
	}
	found := Flaws{}
	r.gather(invalid, &found)
	order := func(f Flaw) int {
		return slices.IndexFunc(r.item.Fields, func(c exchange.CatalogueField) bool { return c.Name == f.Field })
	}
	slices.SortFunc(found, func(a, b Flaw) int {
		if n := order(a) - order(b); n != 0 {
			return n
		}
		return strings.Compare(string(a.Field), string(b.Field))
	})
	return slices.CompactFunc(found, func(a, b Flaw) bool { return a.Field == b.Field })
}

// gather turns what the validator says into what the owner of the record can act on. Its own
// words would quote values.
func (r *Records) gather(e *jsonschema.ValidationError, to *Flaws) {
	for _, cause := range e.Causes {
		r.gather(cause, to)
	}
	switch k := e.ErrorKind.(type) {
	case *kind.Required:
		for _, name := range k.Missing {
			*to = append(*to, Flaw{exchange.Field(name), "is missing: add it, with no value where there is none"})
		}
	case *kind.AdditionalProperties:
		for _, name := range k.Properties {
			*to = append(*to, Flaw{exchange.Field(name), "is not in the catalogue item: remove it"})
		}
	default:
		if len(e.InstanceLocation) == 1 && len(e.Causes) == 0 {
			*to = append(*to, Flaw{exchange.Field(e.InstanceLocation[0]), "is not " + r.expected(exchange.Field(e.InstanceLocation[0]))})
		}
	}
}

// expected says what the catalogue promises of a field.
func (r *Records) expected(name exchange.Field) string {
	i := slices.IndexFunc(r.item.Fields, func(f exchange.CatalogueField) bool { return f.Name == name })
	switch f := r.item.Fields[i]; {
	case len(f.Values) > 0:
		return "one of its values: write one of " + strings.Join(f.Values, ", ")
	case f.Type == "date":
		return "a date: write it as 2017-05-20"
	case f.Type == "number":
		return "a number: write it as 1234.5, with at most 18 characters and no separators"
	default:
		return "in its form: the whole value has to match " + f.Pattern
	}
}
