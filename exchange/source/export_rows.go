package source

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"xinqiao/exchange/normalize"
	"xinqiao/exchange/reading"
	"xinqiao/exchange/table"
)

// exportRows reads an export's rows by its mapping.
type exportRows struct {
	*table.Reader
	item             *mapping
	sheet            string
	subjects, fields []int // positions of the columns; -1 for reading.SheetColumn
	header           []column
	identifier       func(cells []string) string // of the first subject column; nil for a table
}

func (e *exportReader) openRows(sheet string) (*exportRows, error) {
	subjects := e.subjects
	names := slices.Concat(subjects, e.item.notSubjects, e.item.contract.fieldColumns)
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
	for _, name := range e.item.contract.required {
		if _, err := reader.Index(name); err != nil {
			return nil, err
		}
	}
	rows := &exportRows{Reader: reader, item: e.item, sheet: sheet, subjects: at[:len(subjects)], fields: at[declared:]}
	for i, name := range reader.Columns() {
		rows.header = append(rows.header, column{normalize.Trim(name), slices.Contains(at[:declared], i)})
	}
	if len(subjects) > 0 {
		rows.identifier, err = e.item.documents.identifier(reader, at[0])
	}
	return rows, err
}

// each calls visit with every row. The row's slices are reused.
func (e *exportRows) each(visit func(row) error) error {
	r := row{subjects: make([]string, len(e.subjects)), values: make([]string, len(e.fields)), header: e.header}
	birthDates := e.item.birthDateColumn(e.header)
	for {
		next, err := e.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		r.line, r.cells, r.malformed = next.Line, next.Cells, next.Err != nil
		r.mark = next.Mark
		if birthDates >= 0 {
			r.birthDate = r.cells[birthDates]
		}
		for i, at := range e.subjects {
			if bad := normalize.MarkerError(r.cells[at]); bad != nil { // the row could be anybody's
				return fmt.Errorf("line %d, column %d: %w", r.line, at+1, bad)
			}
			if r.subjects[i] = r.cells[at]; i == 0 {
				r.subjects[i] = e.identifier(r.cells)
			}
		}
		for i, at := range e.fields {
			if at < 0 {
				r.values[i] = e.sheet
				continue
			}
			if r.values[i] = r.cells[at]; slices.Contains(next.Merged, at) && e.item.isAmount(i) &&
				!normalize.IsSerialTitle(normalize.Trim(e.item.contract.fieldColumns[i])) {
				r.values[i] = normalize.MergedAmount
			}
		}
		if err := visit(r); err != nil {
			return err
		}
	}
}
