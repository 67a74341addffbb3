// Package licencetable converts the rows of a table to licence forms and imports them in batches.
package licencetable

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/tableinput"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/table"
)

// Table converts the rows of a table to licence forms.
type Table struct {
	Item       exchange.CatalogueItem
	Kind       string
	Population exchange.Population
}

// Read returns every data row. A row that cannot be converted is marked as refused.
func (t Table) Read(cmd *cobra.Command, data []byte) (rows []Row, err error) {
	r, err := tableinput.Open(data, []string{"subject", "serial"})
	if err != nil {
		return nil, err
	}
	defer r.Close()
	columns, err := t.columns(r)
	if err != nil {
		return nil, err
	}
	ends := endColumns(columns)
	err = tableinput.ForEachRow(cmd, r, func(in table.Row) error {
		if at := unusedEnd(columns, ends, in); at >= 0 {
			return cli.Hintf(exchange.Errorf("line %d: column %q has an end date, but without validTo the licence "+
				"would never expire", in.Line, r.Columns()[at]),
				"copy the dates to a column validTo; write 长期 there for a licence that does not expire")
		}
		row := Row{Line: in.Line}
		row.Form, row.Refused = t.form(columns, in)
		rows = append(rows, row)
		return nil
	})
	return rows, err
}

// columns returns the field of each named column. Attributes of the licence itself are fields without a type.
func (t Table) columns(r *table.Reader) (map[int]exchange.CatalogueField, error) {
	fields := []exchange.CatalogueField{{Name: "subject"}, {Name: "serial"}, {Name: "validFrom"}, {Name: "validTo"},
		{Name: "replaces"}}
	columns, known := map[int]exchange.CatalogueField{}, []string{}
	for _, field := range append(fields, t.Item.Fields...) {
		if field.Name == exchange.ECertField || field.Type == exchange.PartType {
			continue
		}
		known = append(known, string(field.Name))
		found := false
		for _, name := range []string{string(field.Name), cmp.Or(field.Title, string(field.Name))} {
			switch i, err := r.Index(name); {
			case errors.Is(err, table.ErrNoColumn):
			case err != nil:
				return nil, err
			case columns[i].Name != "":
			case found:
				return nil, exchange.Errorf("columns %q and %q are the same field: remove one of them", field.Name,
					name)
			default:
				columns[i], found = field, true
			}
		}
	}
	for i, name := range r.Columns() {
		if columns[i].Name == "" && normalize.Trim(name) != "" {
			return nil, t.refuseColumn(name, known)
		}
	}
	return columns, nil
}

// endColumns returns the positions of the item's fields that seem to say when a licence ends.
func endColumns(columns map[int]exchange.CatalogueField) (ends []int) {
	for _, i := range slices.Sorted(maps.Keys(columns)) {
		if f := columns[i]; f.Type != "" && (reading.IsEndDate(f.Title) || reading.IsEndDate(string(f.Name))) {
			ends = append(ends, i)
		}
	}
	return ends
}

// unusedEnd returns the one of ends in which a row without validTo states an end, or -1.
func unusedEnd(columns map[int]exchange.CatalogueField, ends []int, row table.Row) int {
	unused := -1
	for i, cell := range row.Cells {
		switch cell = normalize.Text(cell); {
		case cell == "":
		case columns[i].Name == "validTo", row.Err != nil: // such a row is refused, and its cells may have shifted
			return -1
		case slices.Contains(ends, i) && !normalize.IsNoEnd(cell):
			unused = i
		}
	}
	return unused
}

func (t Table) refuseColumn(name string, known []string) error {
	for _, field := range t.Item.Fields {
		switch header := normalize.Trim(name); {
		case !strings.EqualFold(header, string(field.Name)) && header != field.Title:
		case field.Name == exchange.ECertField:
			return exchange.Errorf("column %q is filled in by the node: remove it", name)
		case field.Type == exchange.PartType:
			return cli.Hintf(exchange.Errorf("column %q is an attachment, which cannot be imported", name),
				"remove it, or use xinqiao licence issue --file %s=PATH", string(field.Name))
		}
	}
	unknown := exchange.Errorf("column %q is not a field of %s, or appears twice", name, t.Item.Item)
	if reading.IsEndDate(name) {
		return cli.Hintf(unknown, "if it says when the licences end, rename column %q to validTo", name)
	}
	return cli.Hintf(unknown, "remove it, or rename it to one of %s", strings.Join(known, ", "))
}

func (t Table) form(columns map[int]exchange.CatalogueField, row table.Row) (
	exchange.LicenceForm, *admin.Refused) {
	form := exchange.LicenceForm{Item: t.Item.Item, Type: t.Kind}
	if row.Err != nil {
		t.identify(&form, columns, row.Cells)
		return form, &admin.Refused{Code: exchange.CodeField, Msg: row.Err.Error(), Hint: "correct the row"}
	}
	var pointers, causes, remedies []string
	for i, cell := range row.Cells {
		column := columns[i]
		var bad *normalize.Error
		if !errors.As(t.set(&form, column, cell), &bad) {
			continue
		}
		name, pointer := cmp.Or(string(column.Name), fmt.Sprint("column ", i+1)), "/"+string(column.Name)
		if column.Type != "" {
			name, pointer = "field "+name, fmt.Sprint("/fields/", len(form.Fields)-1)
		}
		pointers, causes = append(pointers, pointer), append(causes, name+": "+bad.Cause)
		remedy, _, _ := strings.Cut(bad.Remedy, ", or set ") // an import has no source settings
		remedies = append(remedies, remedy)
	}
	if causes == nil {
		return form, nil
	}
	return form, &admin.Refused{Code: exchange.CodeField, Pointer: pointers[0], Msg: strings.Join(causes, "; "),
		Hint: strings.Join(slices.Compact(remedies), "; ")}
}

var anotherRow = regexp.MustCompile(`\n|[0-9][0-9A-Z]{16}[0-9A-Za-z]`)

// identify reads whose row it is from cells that may have shifted. It leaves the subject empty if another cell may
// contain somebody else's row.
func (t Table) identify(form *exchange.LicenceForm, columns map[int]exchange.CatalogueField, cells []string) {
	var ambiguous bool
	for i, cell := range cells {
		text := normalize.Text(cell)
		switch _, bad := exchange.ParseECertID(text); {
		case bad == nil:
			form.Replaces = text
		case columns[i].Name == "subject":
			form.Subject = t.subject(text)
		case anotherRow.MatchString(cell):
			ambiguous = true
		}
		if columns[i].Name == "serial" {
			form.Serial = text
		}
	}
	if ambiguous {
		form.Subject = exchange.Subject{}
		form.Replaces = ""
	}
}

// set stores one cell in the form. Errors are of type *normalize.Error.
func (t Table) set(form *exchange.LicenceForm, column exchange.CatalogueField, cell string) (err error) {
	if column.Type != "" {
		value, err := normalize.Format{}.Value(column, cell)
		form.Fields = append(form.Fields, exchange.LicenceField{Field: column.Name, Value: value})
		return err
	}
	switch cell = normalize.Text(cell); column.Name {
	case "subject":
		form.Subject = t.subject(cell)
	case "serial":
		form.Serial = cell
	case "replaces":
		form.Replaces = cell
	case "validFrom":
		form.ValidFrom, err = dayOrTime(cell, 0)
	case "validTo":
		if !normalize.IsNoEnd(cell) {
			form.ValidTo, err = dayOrTime(cell, 1)
		}
	default:
		if cell != "" {
			err = &normalize.Error{Cause: "the column has no name", Remedy: "name the column or remove it"}
		}
	}
	return err
}

func (t Table) subject(cell string) exchange.Subject {
	person := normalize.ParseSubject(cell, t.Population)
	isPerson := person.Check(exchange.Real) == nil || person.Check(exchange.Synthetic) == nil
	if slices.Contains(t.Item.About, exchange.Person) && (isPerson || len(t.Item.About) == 1) {
		return person
	}
	return normalize.Subject(exchange.Subject{Kind: exchange.Organisation, ID: cell}, t.Population)
}

var timeOfDay = regexp.MustCompile(`^(.+?)[ T]+(\d\d?:\d\d)(:\d\d(?:\.\d+)?)?$`)

// dayOrTime reads a timestamp, or a date as the start of the day addDays later. The default zone is China's. A time
// of 00:00 without a zone counts as a date, because that is how databases export dates.
func dayOrTime(cell string, addDays int) (time.Time, error) {
	if t, err := time.Parse(time.RFC3339, cell); err == nil {
		return t, nil
	}
	clock := "00:00:00"
	if m := timeOfDay.FindStringSubmatch(cell); m != nil {
		cell, clock = m[1], m[2]+cmp.Or(m[3], ":00")
	}
	day, err := normalize.Format{}.Date(cell)
	if err != nil || day == "" {
		return time.Time{}, err
	}
	t, err := time.ParseInLocation(time.DateTime, day+" "+clock, exchange.Zone())
	if err != nil || strings.ContainsAny(cell, ":：时") {
		return t, &normalize.Error{Cause: "the time cannot be read", Remedy: "write 2027-12-31 or 2027-12-31 17:30:00"}
	}
	if strings.Trim(clock, "0:.") == "" {
		t = t.AddDate(0, 0, addDays)
	}
	return t.UTC(), nil
}
