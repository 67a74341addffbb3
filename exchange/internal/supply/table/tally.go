package table

import (
	"math"
	"slices"
	"strings"
)

// A Tally compares a table's rows with what the table says about them: counts, totals, serial numbers and pages.
// Pass it in Options.Tally, for each sheet of the table in turn. The zero value is ready to use.
type Tally struct {
	titles  []string
	columns []columnSum
	rows    runningSum
	numbers int // cells with an identifier; a row may have several people
	serials serials
	figures []figure // those that the rows before them have not explained
	sheets  int
	onTop   bool    // a total has stood above the rows of its sheet, so a later one may be about the rows below it
	counted float64 // the last stated count that equalled the rows before it
	pages   Completeness
}

// A runningSum adds up a column, or counts the rows.
type runningSum struct {
	all     float64
	section float64   // all, at the last totals row
	starts  []float64 // all, at the start of each sheet
}

func (s *runningSum) ofSheet(sheet int) float64 {
	if sheet+1 < len(s.starts) {
		return s.starts[sheet+1] - s.starts[sheet]
	}
	return s.all - s.starts[sheet]
}

// columnSum has the numbers of one column.
type columnSum struct {
	runningSum
	numbers, texts int
	unread         int // cells that may be numbers
	places         int // the most decimal places
	largest        float64
	serial         bool
}

// isText reports whether a column has so many texts that its other cells need not be parsed.
func (c *columnSum) isText() bool { return c.texts > 100+c.numbers }

func (c *columnSum) isAmount() bool { return c.numbers > c.texts && !c.serial }

// tolerance returns by how much a total may exceed the sum although no row is missing. The rows may be rounded, but
// that never excuses half a typical row.
func (c *columnSum) tolerance() float64 {
	rounding := float64(c.numbers) * math.Pow10(-c.places) / 2
	typical := math.Abs(c.all) / float64(max(c.numbers, 1))
	return min(rounding, typical/2) + float64(c.unread)*c.largest + 1e-9*math.Abs(c.all)
}

func (t *Tally) beginSheet(h header) {
	if t.sheets == 0 {
		t.titles = h.names
		t.columns = make([]columnSum, len(h.names))
		for i, key := range h.keys {
			t.columns[i].serial = serialTitle.MatchString(key)
			t.serials.titled = t.serials.titled || t.columns[i].serial
		}
		t.serials.inFirstColumn = !t.serials.titled && len(h.keys) > 0 && !codeTitle.MatchString(h.keys[0])
	}
	t.sheets++
	t.rows.starts = append(t.rows.starts, t.rows.all)
	for i := range t.columns {
		t.columns[i].starts = append(t.columns[i].starts, t.columns[i].all)
	}
	t.endSection()
}

func (t *Tally) endSection() {
	t.rows.section = t.rows.all
	for i := range t.columns {
		t.columns[i].section = t.columns[i].all
	}
}

func (t *Tally) endSheet(n *layoutNotes, l Layout) {
	t.pages.Pages += l.Pages
	t.pages.StatedPages = max(t.pages.StatedPages, l.StatedPages)
	t.pages.Truncated = t.pages.Truncated || l.Truncated
	for page := range n.pages {
		t.pages.LastPage = max(t.pages.LastPage, page)
	}
}

// addRow takes a row that the Reader returns. It may be a total that the Reader has not recognised.
func (t *Tally) addRow(row Row) {
	identifiers := 0
	subtotal := false
	for _, cell := range row.Cells {
		if len(cell) == 18 && isDigit(cell[2]) && isDigit(cell[7]) {
			identifiers++
		}
		subtotal = subtotal || strings.HasSuffix(cell, "计") && totalWord.MatchString(cell)
	}
	if identifiers == 0 && isSummary(row.Cells) {
		t.addSummary(row)
		return
	}
	t.rows.all++
	t.numbers += identifiers
	if subtotal { // of one subject's rows
		return
	}
	for i := range t.columns {
		t.addCell(i, row)
	}
}

func (t *Tally) addCell(column int, row Row) {
	c := &t.columns[column]
	cell := row.Cells[column]
	if c.isText() || cell == "" && row.Err == nil {
		return
	}
	value, places, ok := parseAmount(cell)
	switch {
	case row.Err != nil:
		c.unread++
	case ok:
		c.numbers++
		c.all += value
		c.places = max(c.places, places)
		c.largest = max(c.largest, value)
	case strings.ContainsAny(cell, "#0123456789"):
		c.unread++
		c.texts++
	case !isNoAmount(cell):
		c.texts++
	}
	if c.serial || column == 0 && t.serials.inFirstColumn {
		t.serials.add(value, ok)
	}
}

func isNoAmount(cell string) bool { return strings.Trim(cell, " -—/无") == "" }

// parseAmount reads a decimal number with an optional currency and separators, and returns its decimal places. Unlike
// normalize.Number, it is fast enough for every cell.
func parseAmount(cell string) (value float64, places int, ok bool) {
	if cell == "" {
		return 0, 0, false
	}
	if !isDigit(cell[0]) || !isDigit(cell[len(cell)-1]) {
		cell = strings.Trim(cell, " \t'¥￥元、\u00a0\u3000")
	}
	cell, negative := strings.CutPrefix(cell, "-")
	digits := 0
	point := false
	for i := range len(cell) {
		switch c := cell[i]; {
		case isDigit(c):
			value = 10*value + float64(c-'0')
			digits++
			if point {
				places++
			}
		case c == '.' && !point:
			point = true
		case c != ',' || point:
			return 0, 0, false
		}
	}
	if negative {
		value = -value
	}
	return value / math.Pow10(places), places, digits > 0 && digits-places < 15
}

// Completeness returns the result. Call it after the last row of the last sheet.
func (t *Tally) Completeness() Completeness {
	c := t.pages
	c.Rows = int(t.rows.all)
	c.FirstSerial, c.MissingSerials = t.serials.result(c.Rows)
	confirmed := t.counted == t.rows.all
	for _, f := range t.figures {
		confirmed = confirmed || f.kind != amountFigure && f.value == t.rows.all
		t.evaluate(f, &c)
	}
	c.Round = isRound(c.Rows) && !confirmed
	c.Counted = confirmed && c.Rows > 0
	return c
}

// evaluate records a figure that all rows together do not explain.
func (t *Tally) evaluate(f figure, c *Completeness) {
	if f.column >= 0 && t.columns[f.column].isAmount() {
		column := &t.columns[f.column]
		if f.exceeds(&column.runningSum, column.tolerance()) && !t.isSomeSum(f) && c.TotalLine == 0 {
			c.TotalLine = f.line
			c.TotalColumn = t.titles[f.column]
		}
		return
	}
	if f.kind == amountFigure || !f.exceeds(&t.rows, 0) || t.isSomeSum(f) || f.value == float64(t.numbers) {
		return
	}
	stated := int(f.value)
	certain := f.kind == rowsFigure ||
		f.kind == peopleFigure && stated > t.numbers && !slices.ContainsFunc(t.titles, groupTitle.MatchString)
	if certain && stated > c.Rows {
		c.StatedRows = max(c.StatedRows, stated)
	} else {
		c.StatedCount = max(c.StatedCount, stated)
	}
}

// isSomeSum reports whether a figure is the sum of a column. It may count the members of households, or stand under
// another column than its own.
func (t *Tally) isSomeSum(f figure) bool {
	return f.kind != rowsFigure && slices.ContainsFunc(t.columns, func(c columnSum) bool {
		return c.isAmount() && (f.equals(c.all, c.tolerance()) || f.equals(c.ofSheet(f.sheet), c.tolerance()))
	})
}
