package workbook

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/table"
	"xinqiao/policy/catalogue"
)

// A place is a cell.
type place struct {
	sheet  string
	row    int
	index  int
	column column
}

func (p place) errorf(format string, args ...any) error {
	return exchange.Errorf("sheet %s, row %d, column %s (%s): %s", p.sheet, p.row, columnName(p.index), p.column.header,
		fmt.Sprintf(format, args...))
}

// An entry is an item as read, with the cell of each value.
type entry struct {
	value  object
	places map[string]place // by JSON pointer
	order  []string         // the pointers, as read
}

// Import returns the items of a workbook. They pass the checks of a catalogue file; the error has every finding.
func Import(data []byte) ([]Item, error) {
	entries, err := read(data)
	if err != nil {
		return nil, err
	}
	if len(entries) == 0 {
		return nil, errors.New("the workbook lists no item")
	}
	var items []Item
	var found []error
	for _, e := range entries {
		item, err := convert[Item](e.value)
		if err != nil {
			return nil, err
		}
		if items = append(items, item); item.Holder != items[0].Holder {
			found = append(found, e.places["/holder"].errorf("the holder is %q, but the first item's is %q",
				item.Holder,
				items[0].Holder))
		}
		for _, problem := range catalogue.Check(item.CatalogueItem) {
			if !item.Draft || problem.Pointer == "/item" {
				found = append(found, e.report(problem))
			}
		}
	}
	if found != nil {
		return nil, errors.Join(found...)
	}
	return items, nil
}

// report names the cell of a finding: its own, that of its list, the first under it, or else the item's code.
func (e entry) report(problem *exchange.Error) error {
	at := e.places["/item"]
	for _, pointer := range e.order {
		if strings.HasPrefix(problem.Pointer+"/", pointer+"/") || strings.HasPrefix(pointer, problem.Pointer+"/") {
			at = e.places[pointer]
			break
		}
	}
	if words := at.column.choices(); words != nil {
		return at.errorf("%s: %s (%s)", problem.Msg, problem.Hint, strings.Join(words, "、"))
	}
	return at.errorf("%s: %s", problem.Msg, problem.Hint)
}

// maxFindings bounds the memory for cells that cannot be read.
const maxFindings = 10_000

// A reading collects the entries of a workbook, and the cells that cannot be read.
type reading struct {
	entries []*entry
	byCode  map[string]*entry
	found   []error
}

func read(data []byte) ([]*entry, error) {
	if !bytes.HasPrefix(data, []byte("PK")) {
		return nil, errors.New("the file is not an .xlsx workbook: save it as one, without a password")
	}
	r := reading{byCode: map[string]*entry{}}
	for _, s := range sheets() {
		if err := r.readSheet(data, s); err != nil {
			return nil, err
		}
	}
	return r.entries, errors.Join(r.found...)
}

// readSheet requires every column, so that a deleted one does not silently empty a property.
func (r *reading) readSheet(data []byte, s sheet) error {
	const cellCost = 512 // a value, its place and perhaps a finding
	rows, err := table.Open(data, table.Options{Sheet: s.name, Columns: s.headers(), CellCost: cellCost})
	all := s.columns
	incomplete := err
	for last := len(s.columns) - 1; err != nil && s.columns[last].optional(); last-- {
		s.columns = s.columns[:last]
		rows, err = table.Open(data, table.Options{Sheet: s.name, Columns: s.headers(), CellCost: cellCost})
	}
	if err != nil {
		return err
	}
	defer rows.Close()
	for _, c := range all[len(s.columns):] {
		if _, err := rows.Index(c.header); err == nil { // no release wrote it without the columns before it
			return incomplete
		}
	}
	places := make([]place, len(s.columns))
	for i, c := range s.columns {
		places[i] = place{sheet: s.name, column: c}
		if places[i].index, err = rows.Index(c.header); err != nil {
			return fmt.Errorf("sheet %s: %w", s.name, err)
		}
	}
	for {
		row, err := rows.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("sheet %s: %w", s.name, err)
		case len(r.found) >= maxFindings:
			return errors.Join(append(r.found, errors.New("too many findings; the remaining rows were not checked"))...)
		case row.Err != nil:
			r.found = append(r.found, fmt.Errorf("sheet %s, row %d: %w", s.name, row.Line, row.Err))
		default:
			r.readRow(s, places, row)
		}
	}
}

func (r *reading) readRow(s sheet, places []place, row table.Row) {
	key := places[0]
	key.row = row.Line
	name := clean(row.Cells[key.index])
	e, to, under := r.byCode[name], object{}, ""
	switch {
	case name == "":
		r.found = append(r.found,
			key.errorf("the cell is empty: give the item's code in every row, without merged cells"))
		return
	case s.list == "" && e != nil:
		r.found = append(r.found, key.errorf("%.64q is also in row %d", name, e.places["/item"].row))
		return
	case s.list == "":
		e = &entry{value: to, places: map[string]place{}}
		r.entries, r.byCode[name] = append(r.entries, e), e
	case e == nil:
		r.found = append(r.found, key.errorf("%.64q is not in sheet %s", name, sheets()[0].name))
		return
	default:
		list, _ := get(e.value, s.list).([]any)
		set(e.value, s.list, append(list, to))
		under, places = fmt.Sprint(s.list, "/", len(list)), places[1:]
	}
	for _, p := range places {
		p.row = row.Line
		pointer := under + p.column.pointer
		e.places[pointer], e.order = p, append(e.order, pointer)
		if err := p.column.store(to, row.Cells[p.index]); err != nil {
			r.found = append(r.found, p.errorf("%v", err))
		}
	}
}
