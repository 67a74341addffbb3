package source

import (
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/table"
)

// exportReader reads the sheets of an export as one table, whose lines are numbered through. A text file is one sheet.
type exportReader struct {
	*export
	file     *pinnedFile
	subjects []string

	header         []column          // of the first sheet
	units          map[string]string // see table.Options
	lines, skipped int
	state          loadState
}

// each calls visit with every row of the declared sheets. The row's slices are reused.
func (e *exportReader) each(visit func(row) error) error {
	c := &e.item.contract
	e.units = e.item.unitsByColumn()
	sheets := []Literal{Literal(e.Sheet)}
	for _, sheet := range c.Sheets {
		if !lists(sheets, string(sheet)) {
			sheets = append(sheets, sheet)
		}
	}
	for _, sheet := range sheets {
		if err := e.readSheet(string(sheet), visit); err != nil {
			return err
		}
	}
	layout := &e.state.layout
	layout.OtherSheets = slices.DeleteFunc(layout.OtherSheets, func(name string) bool {
		return lists(slices.Concat(sheets, c.IgnoredSheets), normalize.Text(name))
	})
	return nil
}

func (e *exportReader) readSheet(name string, visit func(row) error) error {
	rows, err := e.openRows(e.file, name, e.subjects, e.units)
	if err != nil {
		return err
	}
	defer rows.Close()
	if e.header != nil && !slices.Equal(e.header, rows.header) {
		return exchange.Errorf("sheet %s has other columns than sheet %s: give them the same header", name, e.Sheet)
	}
	e.header = rows.header
	var count, lastLine int
	err = rows.each(func(r row) error {
		count++
		lastLine = r.line
		r.line += e.lines
		return visit(r)
	})
	if err != nil {
		return err
	}
	if count == 0 && len(e.item.contract.Sheets) > 0 && !e.item.allowEmpty {
		return exchange.Errorf("sheet %s has no rows, although the contract requires it", name)
	}
	e.lines += lastLine
	e.skipped += rows.Skipped()
	e.state.rows = append(e.state.rows, rows.StatedRows()...)
	e.addLayout(rows.Layout(), atRowLimit(count) || atRowLimit(lastLine-1))
	return nil
}

// atRowLimit reports whether rows fill a sheet of an .xls or .xlsx workbook, with or without a header.
func atRowLimit(rows int) bool {
	return slices.Contains([]int{1<<16 - 1, 1 << 16, 1<<20 - 1, 1 << 20}, rows)
}

func (e *exportReader) addLayout(sheet table.Layout, full bool) {
	all := &e.state.layout
	all.Units = append(all.Units, sheet.Units...)
	all.OtherSheets = sheet.OtherSheets
	all.Pages += sheet.Pages
	all.StatedPages = max(all.StatedPages, sheet.StatedPages)
	all.Unterminated = sheet.Unterminated
	all.Truncated = all.Truncated || sheet.Truncated
	all.AtRowLimit = full // an earlier sheet continues on the next
}

// eachUndeclared calls visit with the rows of the sheets about which a contract is silent. Call it after each.
func (e *exportReader) eachUndeclared(visit func(sheet string, r row) error) error {
	if !e.item.contract.declared {
		return nil
	}
	for _, sheet := range e.state.layout.OtherSheets {
		reader, err := table.Stream(e.file, e.file.size, table.Options{Sheet: sheet, MarkBadCells: true})
		if err != nil {
			return undeclaredSheet(sheet)
		}
		rows := exportRows{Reader: reader}
		if err := errors.Join(rows.each(func(r row) error { return visit(sheet, r) }), rows.Close()); err != nil {
			return err
		}
	}
	return nil
}

func undeclaredSheet(name string) error {
	return exchange.Errorf("sheet %s may continue the table: give it the same header and list it under sheets in "+
		"the contract, or list it under ignored_sheets", name)
}
