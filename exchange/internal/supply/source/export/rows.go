package export

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/table"
)

// sheetRows reads an export's rows by its mapping.
type sheetRows struct {
	*table.Reader
	item             *source.Mapping
	sheet            string
	subjects, fields []int // positions of the columns; -1 for reading.SheetColumn
	header           []source.Column
	identifier       func(cells []string) string // of the first subject column; nil for a table
}

func (e *fileReader) openRows(sheet string) (*sheetRows, error) {
	subjects := e.subjects
	names := slices.Concat(subjects, e.item.NotSubjects, e.item.Contract.FieldColumns)
	titles := slices.DeleteFunc(slices.Clone(names), reading.IsPseudoColumn)
	reader, err := table.Stream(e.file, e.file.size, table.Options{Encoding: e.Encoding, Sheet: sheet, Columns: titles,
		MarkBadCells: true, Units: e.units, Tally: &e.tally})
	if err != nil {
		return nil, err
	}
	at, declared := make([]int, len(names)), len(names)-len(e.item.Fields)
	for i, name := range names {
		if name == reading.SheetColumn && i >= declared {
			at[i] = -1
		} else if at[i], err = reader.Index(name); err != nil {
			return nil, err
		}
	}
	for _, name := range e.item.Contract.Required {
		if _, err := reader.Index(name); err != nil {
			return nil, err
		}
	}
	rows := &sheetRows{Reader: reader, item: e.item, sheet: sheet, subjects: at[:len(subjects)], fields: at[declared:]}
	for i, name := range reader.Columns() {
		rows.header = append(rows.header,
			source.Column{Name: normalize.Trim(name), Declared: slices.Contains(at[:declared], i)})
	}
	if len(subjects) > 0 {
		rows.identifier, err = e.item.Identification.Identifier(reader, at[0])
	}
	return rows, err
}

// each calls visit with every row. The row's slices are reused.
func (e *sheetRows) each(visit func(source.Row) error) error {
	r := source.Row{Subjects: make([]string, len(e.subjects)), Values: make([]string, len(e.fields)), Header: e.header}
	birthDates := e.item.BirthDateColumn(e.header)
	for {
		next, err := e.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		r.Line, r.Cells, r.Malformed = next.Line, next.Cells, next.Err != nil
		r.Mark = next.Mark
		if birthDates >= 0 {
			r.BirthDate = r.Cells[birthDates]
		}
		for i, at := range e.subjects {
			if bad := normalize.MarkerError(r.Cells[at]); bad != nil { // the row could be anybody's
				return fmt.Errorf("line %d, column %d: %w", r.Line, at+1, bad)
			}
			if r.Subjects[i] = r.Cells[at]; i == 0 {
				r.Subjects[i] = e.identifier(r.Cells)
			}
		}
		for i, at := range e.fields {
			if at < 0 {
				r.Values[i] = e.sheet
				continue
			}
			if r.Values[i] = r.Cells[at]; slices.Contains(next.Merged, at) && e.item.IsAmount(i) &&
				!normalize.IsSerialTitle(normalize.Trim(e.item.Contract.FieldColumns[i])) {
				r.Values[i] = normalize.MergedAmount
			}
		}
		if err := visit(r); err != nil {
			return err
		}
	}
}
