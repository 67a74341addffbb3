package itemdraft

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
)

// field is a column that goes into the catalogue.
type field struct {
	exchange.CatalogueField
	column       *column
	codes        map[string]string
	allowed      exchange.Mode
	onlyCompared bool // it is there for the check of names alone
}

// describe lists columns with their positions and inferred types.
func (d *draft) describe(columns []*column) string {
	var lines []string
	for _, c := range columns {
		line := fmt.Sprintf("%d %s (%s)", slices.Index(d.columns, c)+1, c.title(), c.fieldType())
		if c.coded() {
			line += d.sprintf(", needs --codes")
		}
		if c.title() != "" {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n      ")
}

// column finds a column by its title or its position from 1.
func (d *draft) column(name string) (*column, error) {
	titled := func(c *column) bool { return name != "" && strings.EqualFold(c.title(), name) }
	if !slices.ContainsFunc(d.columns, titled) { // brackets may be of another width
		titled = func(c *column) bool {
			return name != "" && strings.EqualFold(normalize.Fold(c.title()), normalize.Fold(name))
		}
	}
	n, err := strconv.Atoi(name)
	if err == nil && n >= 1 && n <= len(d.columns) && !slices.ContainsFunc(d.columns, titled) {
		name = d.columns[n-1].title()
	}
	i := slices.IndexFunc(d.columns, titled)
	if i < 0 {
		return nil, exchange.Errorf("there is no column %q", name)
	}
	if slices.ContainsFunc(d.columns[i+1:], titled) {
		return nil, exchange.Errorf("column %q appears twice: rename one of them", name)
	}
	return d.columns[i], nil
}

// columnNamed returns the column that the source knows by a name, or nil.
func (d *draft) columnNamed(name string) *column {
	for at, c := range d.columns {
		if d.origin.nameOf(d, c) == name && name != "" || name == reading.ByPosition(at) {
			return c
		}
	}
	return nil
}

// field finds a chosen field by its name or title.
func (d *draft) field(name string) (*field, error) {
	for _, f := range d.fields {
		if string(f.Name) == name || f.Title == name {
			return f, nil
		}
	}
	if d.fields == nil { // --field is reported already; check the rest of the answer
		return &field{}, nil
	}
	return nil, exchange.Errorf("%q is not one of the item's fields", name)
}

func (d *draft) fieldNames() string {
	var names []string
	for _, f := range d.fields {
		names = append(names, string(f.Name))
	}
	return d.sprintf("fields: %s", cmp.Or(strings.Join(names, ", "), d.sprintf("those of --field")))
}

func (d *draft) askFields() {
	d.ask("field", d.describe(d.columns), d.setFields)
	given := map[*field]string{}
	for _, answer := range d.answers["codes"] {
		d.resolve("--codes", "FIELD:MEANINGS; "+d.fieldNames(), answer, func(answer string) error {
			name, meanings := cutColon(answer)
			f, err := d.field(name)
			given[f] = strings.TrimPrefix(given[f]+","+meanings, ",")
			return err
		})
	}
	ambiguous := d.given("date-order")
	for _, f := range d.fields {
		if d.inTrial() && f.column.coded() {
			given[f] = cmp.Or(given[f], "keep")
		}
		if f.column.coded() || given[f] != "" {
			help := d.sprintf("what the codes mean, as 1=男,2=女; or keep, to share them unchanged; " +
				"or number, for a quantity")
			if codes := f.unmapped(); codes != "" {
				help += "\n      " + d.sprintf("codes in the data: %s", codes)
			}
			d.resolve("--codes "+string(f.Name), help, given[f], f.setCodes)
		}
		ambiguous = ambiguous || f.Type == "date" && f.column.ambiguousDate
	}
	if ambiguous {
		d.dateOrder = d.oneOf("date-order", "dmy", "mdy")
	}
}

func (d *draft) setFields(answer string) error {
	var fields []*field
	var unnamed []string
	for _, spec := range splitList(answer) {
		name, title, named := strings.Cut(spec, "=")
		if !named {
			name, title = "", spec
		}
		c, err := d.column(strings.TrimSpace(title))
		if err != nil {
			return err
		}
		name = cmp.Or(strings.TrimSpace(name), string(d.defaultName(c)))
		f := &field{column: c}
		f.Name, f.Title, f.Type = exchange.Field(name), c.fieldTitle(), c.fieldType()
		switch {
		case !usableName(f.Name):
			unnamed = append(unnamed, f.Title)
			continue
		case slices.ContainsFunc(fields, func(other *field) bool { return other.Name == f.Name }):
			return exchange.Errorf("two fields are named %s", name)
		}
		f.TitleEN = englishTitleOf(f)
		fields = append(fields, f)
	}
	if unnamed != nil {
		return exchange.Errorf("choose field names for %q: lower-case letters, digits and underscores, as in my_name=%s",
			unnamed, unnamed[0])
	}
	d.fields = fields
	return nil
}

func (f *field) setCodes(answer string) error {
	f.Type, f.Values, f.codes = "code", nil, nil
	if answer == "number" {
		f.Type = "number"
	}
	if answer == "number" || answer == "keep" {
		return nil
	}
	f.codes = map[string]string{}
	for _, pair := range splitList(answer) {
		code, meaning, _ := strings.Cut(pair, "=")
		code, meaning = strings.TrimSpace(code), strings.TrimSpace(meaning)
		if code == "" || meaning == "" || f.codes[code] != "" {
			return exchange.Errorf("%q is not CODE=MEANING, or repeats a code", pair)
		}
		if f.codes[code] = meaning; !slices.Contains(f.Values, meaning) {
			f.Values = append(f.Values, meaning)
		}
	}
	if codes := f.unmapped(); codes != "" {
		return exchange.Errorf("no meaning is given for %s", codes)
	}
	return nil
}

// unmapped lists the short codes in the data that have no meaning. Longer values could be personal data.
func (f *field) unmapped() string {
	return strings.Join(slices.DeleteFunc(slices.Sorted(maps.Keys(f.column.values)), func(value string) bool {
		return !shortCode.MatchString(value) || f.codes[value] != ""
	}), ", ")
}
