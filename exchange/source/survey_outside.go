package source

import (
	"slices"
	"strings"

	"xinqiao/exchange/normalize"
	"xinqiao/exchange/reading"
)

// A file can end a row without a word in its cells. A contract names these ways as if they were columns.
const (
	markColumn    = "(mark)"    // its colour, font or sign; see table.Row
	SheetColumn   = "(sheet)"   // the name of its sheet; a field can be read from it
	headingColumn = "(heading)" // the last heading above it
)

// These marks come from a note of the table.
const (
	namedMark  = "named in a note"
	unseenMark = "colours not in the file" // a note explains them
)

func outsideColumns() []string { return []string{markColumn, SheetColumn, headingColumn} }

// IsOutsideCells reports whether a contract's column is one of those that stand for marks, sheets and headings.
func IsOutsideCells(column string) bool { return slices.Contains(outsideColumns(), column) }

// outsideCells follows what a file says about its rows outside their cells.
type outsideCells struct {
	names   []int // the columns with people's names
	sheet   string
	section string // see reading.Heading
	marked  bool   // the table has marked some row by a format
}

func (o *outsideCells) begin(labels []string) {
	for at, label := range labels {
		if reading.HasNames(label) {
			o.names = append(o.names, at)
		}
	}
}

// read sets the values of a row in outsideColumns.
func (o *outsideCells) read(r row, known *hindsight, cells, values []string) {
	o.enter(r.sheet)
	o.marked = o.marked || r.mark != "" && !strings.HasPrefix(r.mark, "sign ")
	mark := r.mark
	switch {
	case known == nil:
	case slices.ContainsFunc(o.names, func(at int) bool { return known.names(cells[at]) }):
		mark = namedMark
	case known.unseenMarks && mark == "":
		mark = unseenMark
	}
	copy(values, []string{mark, o.sheet, o.section})
}

func (o *outsideCells) enter(sheet string) {
	if sheet != o.sheet {
		o.sheet = sheet
		o.section = ""
	}
}

// takeHeading reports whether a row is a heading such as 本年度减员, and no record. A merged one has its text in several
// cells.
func (s *survey) takeHeading(r row) bool {
	var text string
	for _, cell := range r.cells {
		if cell = normalize.Trim(cell); cell != "" && text != "" && cell != text {
			return false
		} else if cell != "" {
			text = cell
		}
	}
	// The text of a further column may continue the row above.
	first := slices.IndexFunc(r.cells, func(cell string) bool { return normalize.Trim(cell) != "" })
	if first < 0 || first > 1 || len(r.header) < 2 || normalize.FindIDs(s.item.about, text, s.item.population) != nil {
		return false
	}
	section, ok := reading.Heading(text)
	s.outside.enter(r.sheet)
	if section != "" {
		s.outside.section = strings.Clone(section)
	}
	return ok
}
