package export

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/table"
)

// fileReader reads the sheets of an export as one table, whose lines are numbered through. A text file is one sheet.
type fileReader struct {
	*itemFile
	file     *pinnedFile
	subjects []string
	begin    func(stated time.Time) // if set, is called before the first row with the time that is stated up to there

	main           string            // the first sheet, if it has a name
	header         []source.Column   // of the first sheet
	units          map[string]string // see table.Options
	tally          table.Tally
	unread         []string // the sheets that are neither read nor declared
	lines, skipped int
	state          source.LoadState
}

// each calls visit with every row of the declared sheets. The row's slices are reused.
func (e *fileReader) each(visit func(source.Row) error) error {
	e.units = e.item.UnitsByColumn()
	e.main = e.Sheet
	err := e.readSheets(visit)
	if several, ok := errors.AsType[*table.SheetsError](err); ok && e.main == "" {
		// A workbook has gained a sheet. One for those who have left raises a question, and is not the register.
		if names := slices.DeleteFunc(several.Names, reading.NamesAnEnd); len(names) == 1 {
			e.main = names[0]
			return e.readSheets(visit)
		}
	}
	return err
}

func (e *fileReader) readSheets(visit func(source.Row) error) error {
	c := &e.item.Contract
	sheets := []source.Literal{source.Literal(e.main)}
	for _, sheet := range c.Sheets {
		if !source.Lists(sheets, string(sheet)) {
			sheets = append(sheets, sheet)
		}
	}
	for _, sheet := range sheets {
		if err := e.readSheet(string(sheet), visit); err != nil {
			return err
		}
	}
	layout := &e.state.Layout
	layout.Completeness = e.tally.Completeness()
	declared := func(name string) bool {
		return source.Lists(slices.Concat(sheets, c.IgnoredSheets), normalize.Text(name))
	}
	layout.OtherSheets = slices.DeleteFunc(layout.OtherSheets, declared)
	e.unread = slices.DeleteFunc(e.unread, declared)
	return nil
}

func (e *fileReader) readSheet(name string, visit func(source.Row) error) error {
	rows, err := e.openRows(name)
	if err != nil {
		return err
	}
	defer rows.Close()
	if e.header != nil && !slices.Equal(e.header, rows.header) {
		return exchange.Errorf("sheet %s has other columns than sheet %s: give them the same header", name, e.Sheet)
	}
	e.header = rows.header
	var count, lastLine int
	times := newTimeColumn(rows.header)
	err = rows.each(func(r source.Row) error {
		times.add(r)
		if e.begin != nil {
			e.begin(times.stated(rows))
			e.begin = nil
		}
		count++
		lastLine = r.Line
		r.Line += e.lines
		if len(e.item.Contract.Sheets) > 0 {
			r.Sheet = name
		}
		return visit(r)
	})
	if err != nil {
		return err
	}
	if count == 0 && len(e.item.Contract.Sheets) > 0 && !e.item.AllowEmpty {
		return exchange.Errorf("sheet %s has no rows, although the contract requires it", name)
	}
	e.lines += lastLine
	e.unread = rows.UnreadSheets()
	e.skipped += rows.Skipped()
	e.state.Rows = append(e.state.Rows, rows.StatedRows()...)
	e.addStated(name, times.stated(rows))
	e.addLayout(rows.Layout(), atRowLimit(count) || atRowLimit(lastLine-1))
	return nil
}

// atRowLimit reports whether rows fill a sheet of an .xls or .xlsx workbook, with or without a header.
func atRowLimit(rows int) bool {
	return slices.Contains([]int{1<<16 - 1, 1 << 16, 1<<20 - 1, 1 << 20}, rows)
}

func (e *fileReader) addLayout(sheet table.Layout, full bool) {
	all := &e.state.Layout
	all.Units = append(all.Units, sheet.Units...)
	all.OtherSheets = sheet.OtherSheets
	all.Notes = append(all.Notes, sheet.Notes...)
	all.Pages += sheet.Pages
	all.StatedPages = max(all.StatedPages, sheet.StatedPages)
	all.Unterminated = sheet.Unterminated
	all.Truncated = all.Truncated || sheet.Truncated
	all.AtRowLimit = full // an earlier sheet continues on the next
}

// eachUndeclared calls visit with the rows of the sheets about which a contract is silent. Call it after each.
func (e *fileReader) eachUndeclared(visit func(sheet string, r source.Row) error) error {
	if len(e.unread) == 0 {
		return nil
	}
	book, err := table.Stream(e.file, e.file.size, table.Options{Sheet: e.main, Columns: e.subjects})
	if err != nil {
		return err
	}
	defer book.Close()
	layout := &e.state.Layout
	const maxLeavers = 64 << 10 // bytes
	var leavers strings.Builder
	for _, sheet := range e.unread {
		sameHeader := slices.Contains(layout.OtherSheets, sheet)
		found := false
		err := book.ScanUnread(sheet, func(r table.Row) error {
			found = found || slices.ContainsFunc(r.Cells, e.hasSubject)
			if found || sameHeader {
				return visit(sheet, source.Row{Line: r.Line, Cells: r.Cells})
			}
			if reading.NamesAnEnd(sheet) && leavers.Len() < maxLeavers {
				fmt.Fprintln(&leavers, r.Cells)
			}
			return nil
		})
		if err != nil {
			return err
		}
		if found && !sameHeader {
			layout.UnreadSheets = append(layout.UnreadSheets, sheet)
		}
	}
	layout.Leavers = leavers.String()
	return nil
}

func (e *fileReader) hasSubject(cell string) bool {
	return normalize.FindIDs(e.item.SubjectKind, cell, e.item.Population) != nil
}

func undeclaredSheet(name string) error {
	return exchange.Errorf("sheet %s may continue the table: give it the same header and list it under sheets in "+
		"the contract, or list it under ignored_sheets", name)
}
