package source

import (
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
	"xinqiao/exchange/internal/supply/source/internal/roworder"
)

var birthTitle = regexp.MustCompile(`(?i)出生|生日|birth`)

// A RowOrder records the order of an export's rows while they are read. A nil one records nothing.
type RowOrder struct {
	item   *Mapping
	office Office

	// From restart on:
	spool     *diskmap.Spool
	writer    *roworder.Writer // nil before the first row
	dates     []int            // positions of the date columns
	line      int              // of the last entry
	household string
}

// NewRowOrder returns nil if the item's references have no place for such records. The caller closes the result.
func NewRowOrder(item *Mapping, o Office) *RowOrder {
	if item.counts.orders == nil {
		return nil
	}
	return &RowOrder{item: item, office: o}
}

// Restart begins a pass over all rows.
func (o *RowOrder) Restart() (err error) {
	if o == nil {
		return nil
	}
	o.Close()
	*o = RowOrder{item: o.item, office: o.office}
	o.spool, err = diskmap.NewSpool(o.office.Engine, o.office.IndexDir)
	return err
}

// Close deletes the temporary file. o may be nil.
func (o *RowOrder) Close() {
	if o != nil && o.spool != nil {
		_ = o.spool.Close() // it is temporary
	}
}

// add takes one subject of the row that s has just judged.
func (o *RowOrder) add(r Row, s *survey, e roworder.Entry) {
	if o == nil {
		return
	}
	if o.writer == nil {
		o.writer = roworder.NewWriter(o.spool, o.findDates(r))
	}
	// A household has a number, unlike 集体户.
	e.Together = r.Line == o.line || s.families.current == o.household && strings.ContainsAny(o.household, "0123456789")
	o.line = r.Line
	o.household = s.families.current
	for i, at := range o.dates {
		e.Dates[i] = s.cells[at]
	}
	o.writer.Add(&e)
}

// findDates chooses, by the first row, the columns by which old rows may roll off. Those of a list's key come first.
func (o *RowOrder) findDates(r Row) (names []string) {
	for _, wantKey := range []bool{true, false} {
		for at, c := range r.Header {
			cell := normalize.Text(r.Cells[at])
			isKey := o.item.specOf(c).Labels
			isDate := roworder.IsDate(cell) && (isKey || len(cell) >= len("200601")) && !c.Declared
			if isDate && isKey == wantKey && !birthTitle.MatchString(c.Name) && !slices.Contains(names, c.Name) &&
				len(names) < roworder.MaxDates {
				o.dates = append(o.dates, at)
				names = append(names, c.Name)
			}
		}
	}
	return names
}

// finish returns the record, or nil if the rows were not read.
func (o *RowOrder) finish() (roworder.Record, error) {
	if o.spool == nil {
		return nil, nil
	}
	if o.writer == nil {
		o.writer = roworder.NewWriter(o.spool, nil)
	}
	if err := o.writer.Flush(); err != nil {
		return nil, err
	}
	return o.spool.Reader, o.spool.Finish()
}
