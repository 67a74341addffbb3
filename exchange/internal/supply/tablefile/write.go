// Package tablefile writes and checks the CSV file in which a table is delivered.
//
// The file is UTF-8 with a header row. Its columns are the requested fields, followed by invalidColumn.
package tablefile

import (
	"encoding/csv"
	"io"
	"strings"

	"xinqiao/exchange"
)

// invalidColumn lists the fields of a row whose value could not be read, separated by spaces. It tells those empty
// cells from the ones that have no value.
const invalidColumn = "_invalid"

// escaped holds the first characters that make a spreadsheet run a cell as a formula, and the escape itself.
const escaped = "=+-@\t\r'"

// A Writer writes one table. It is not safe for concurrent use.
type Writer struct {
	csv     *csv.Writer
	columns []exchange.CatalogueField
	record  []string
}

// NewWriter writes the header.
func NewWriter(w io.Writer, columns []exchange.CatalogueField) (*Writer, error) {
	t := &Writer{csv: csv.NewWriter(w), columns: columns}
	for _, c := range columns {
		t.record = append(t.record, string(c.Name))
	}
	t.record = append(t.record, invalidColumn)
	return t, t.csv.Write(t.record)
}

// Write adds a row. values are canonical and in the order of the columns; those that invalid marks are left out.
func (t *Writer) Write(values []string, invalid []bool) error {
	var omitted []string
	for i, c := range t.columns {
		switch value := values[i]; {
		case invalid[i]:
			t.record[i], omitted = "", append(omitted, string(c.Name))
		case c.Type != "number" && value != "" && strings.IndexByte(escaped, value[0]) >= 0:
			t.record[i] = "'" + value
		default:
			t.record[i] = value
		}
	}
	t.record[len(t.columns)] = strings.Join(omitted, " ")
	return t.csv.Write(t.record)
}

// Flush writes what is buffered.
func (t *Writer) Flush() error {
	t.csv.Flush()
	return t.csv.Error()
}
