package source

import (
	"errors"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/table"
)

// ErrDocument reports a subject whom the source cannot look up, so that it cannot certify "no record" either.
var ErrDocument error = &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyDocument,
	Msg: "the source cannot find people by this kind of document", Hint: "see xinqiao manual integrate/subjects"}

// Documents says how a source identifies people who have no citizen number. Without it, it holds none.
type Documents struct {
	// Column is an export's column with the type of document, and Country the one with a passport's issuing state.
	Column  string `yaml:"column,omitempty"`
	Country string `yaml:"country,omitempty"`
	// Codes maps the values of Column to the names of documents.
	Codes map[Literal]Literal `yaml:"codes,omitempty"`
	// Keys declares that a database or a service takes and returns identifiers such as passport:FRA:12AB34567.
	Keys bool `yaml:"keys,omitempty"`
}

// check validates the setting of an item in an export, or else in a database or a service.
func (d *Documents) check(export bool) error {
	switch {
	case d == nil:
		return nil
	case export && (d.Column == "" || d.Keys):
		return errors.New("documents: an export needs column, and has no keys")
	case !export && (!d.Keys || d.Column != "" || d.Country != "" || len(d.Codes) > 0):
		return errors.New("documents: a database or a service needs keys: true, and has no other setting")
	}
	for code, name := range d.Codes {
		if normalize.DocumentNamed(string(name)) == "" {
			return fmt.Errorf("documents: code %q: unknown document %q: want citizen or one of %q",
				code, name, exchange.Documents())
		}
	}
	return nil
}

// Finds reports whether the source can look the subject up.
func (m *Mapping) Finds(s exchange.Subject) bool {
	d := m.Identification
	return s.Document == "" || d != nil && (d.Keys || s.Document != exchange.Passport || d.Country != "")
}

// Identifier returns the function that reads a row's identifier, whose number is in the given column.
func (d *Documents) Identifier(rows *table.Reader, number int) (func(cells []string) string, error) {
	if d == nil {
		return func(cells []string) string { return cells[number] }, nil
	}
	document, err := rows.Index(d.Column)
	country := -1
	if err == nil && d.Country != "" {
		country, err = rows.Index(d.Country)
	}
	return func(cells []string) string {
		name, state := normalize.Text(cells[document]), ""
		if mapped, ok := d.Codes[Literal(name)]; ok {
			name = string(mapped)
		}
		if country >= 0 {
			state = cells[country]
		}
		return normalize.RowKey(name, state, cells[number])
	}, err
}
