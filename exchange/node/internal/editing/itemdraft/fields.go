package itemdraft

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
)

// field is a column that goes into the catalogue.
type field struct {
	exchange.CatalogueField
	column  *column
	codes   map[string]string
	allowed exchange.Mode
}

// usualNames has field names for common column titles.
var usualNames = map[string]string{
	"姓名": "name", "企业名称": "name", "性别": "sex", "民族": "ethnicity", "出生日期": "birth_date", "住址": "address",
	"地址": "address", "联系电话": "phone", "婚姻状况": "marital_status", "登记日期": "registered_on",
	"登记机关": "registry_office", "法定代表人": "legal_representative", "状态": "status", "金额": "amount", "备注": "remarks",
}

// describe lists columns with their positions and inferred types.
func (d *draft) describe(columns []*column) string {
	var lines []string
	for _, c := range columns {
		line := fmt.Sprintf("%d %s (%s)", slices.Index(d.columns, c)+1, c.title(), c.fieldType())
		if c.coded() {
			line += ", needs --codes"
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
	n, err := strconv.Atoi(name)
	if err == nil && n >= 1 && n <= len(d.columns) && !slices.ContainsFunc(d.columns, titled) {
		name = d.columns[n-1].title()
	}
	i := slices.IndexFunc(d.columns, titled)
	if i < 0 {
		return nil, fmt.Errorf("there is no column %q", name)
	}
	if slices.ContainsFunc(d.columns[i+1:], titled) {
		return nil, exchange.Errorf("column %q appears twice: rename one of them", name)
	}
	return d.columns[i], nil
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
	return nil, fmt.Errorf("%q is not one of the item's fields", name)
}

func (d *draft) fieldNames() string {
	var names []string
	for _, f := range d.fields {
		names = append(names, string(f.Name))
	}
	return "fields: " + cmp.Or(strings.Join(names, ", "), "those of --field")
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
			help := "what the codes mean, as 1=男,2=女; or keep, to share them unchanged; or number, for a quantity"
			if codes := f.unmapped(); codes != "" {
				help += "\n      codes in the data: " + codes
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
		name = cmp.Or(strings.TrimSpace(name), string(defaultName(c)))
		f := &field{column: c}
		f.Name, f.Title, f.Type = exchange.Field(name), c.title(), c.fieldType()
		switch {
		case !usableName(f.Name):
			unnamed = append(unnamed, f.Title)
			continue
		case slices.ContainsFunc(fields, func(other *field) bool { return other.Name == f.Name }):
			return fmt.Errorf("two fields are named %s", name)
		}
		f.TitleEN = englishTitle(name)
		fields = append(fields, f)
	}
	if unnamed != nil {
		return fmt.Errorf("choose field names for %q: lower-case letters, digits and underscores, as in my_name=%s",
			unnamed, unnamed[0])
	}
	d.fields = fields
	return nil
}

func defaultName(c *column) exchange.Field {
	name := strings.NewReplacer(" ", "_", "/*", "", "/", "_", "@", "").Replace(c.title())
	return exchange.Field(cmp.Or(usualNames[c.title()], strings.ToLower(name)))
}

func usableName(name exchange.Field) bool {
	return name.Valid() && name != subjectAlias && name != exchange.ECertField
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
			return fmt.Errorf("%q is not CODE=MEANING, or repeats a code", pair)
		}
		if f.codes[code] = meaning; !slices.Contains(f.Values, meaning) {
			f.Values = append(f.Values, meaning)
		}
	}
	if codes := f.unmapped(); codes != "" {
		return fmt.Errorf("no meaning is given for %s", codes)
	}
	return nil
}

// unmapped lists the short codes in the data that have no meaning. Longer values could be personal data.
func (f *field) unmapped() string {
	return strings.Join(slices.DeleteFunc(slices.Sorted(maps.Keys(f.column.values)), func(value string) bool {
		return !shortCode.MatchString(value) || f.codes[value] != ""
	}), ", ")
}

// englishTitle turns a valid item or field name into words.
func englishTitle(name string) string {
	words := strings.NewReplacer("_", " ", "-", " ").Replace(name)
	return strings.ToUpper(words[:1]) + words[1:]
}
