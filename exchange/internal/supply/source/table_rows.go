package source

import (
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source/internal/roworder"
	"xinqiao/exchange/internal/supply/source/quality"
)

// RowConverter converts the rows of a table one by one, and reports what is wrong with them.
type RowConverter struct {
	item         *Mapping
	columns      []string // in the source, in the catalogue's order
	area, person int      // positions among the item's fields; -1 if there is none
	Wanted       []bool   // the fields to convert

	// The last row, in the catalogue's order:
	Values  []string
	Invalid []bool

	order                  *RowOrder
	changes                changeLog
	survey                 survey
	Report                 quality.Report
	sawRounded, sawZeroEnd bool // see finish
}

// NewRowConverter begins a pass over all rows. The caller closes the result.
func NewRowConverter(item *Mapping, rows RowScanner, o Office) (*RowConverter, error) {
	n := len(item.Fields)
	c := &RowConverter{item: item, columns: rows.Columns(), area: item.Position(item.Table.Area),
		person: item.Position(item.Table.Person), Wanted: slices.Repeat([]bool{true}, n),
		Values: make([]string, n), Invalid: make([]bool, n), Report: quality.Report{Scanned: true},
		survey: newSurvey(item)}
	if _, isExport := rows.(FileScanner); isExport {
		c.order = NewRowOrder(item, o)
	}
	return c, c.order.Restart()
}

// Close deletes the converter's temporary files.
func (c *RowConverter) Close() { c.order.Close() }

// Convert sets values and invalid if the row counts and lies in the area, and reports that. "" is every area.
func (c *RowConverter) Convert(r Row, area string) (bool, error) {
	if c.survey.takeHeading(r) {
		return false, nil
	}
	c.Report.Rows++
	status, err := c.statusOf(r)
	if err != nil || status >= NotInForce || !c.assign(r) || area != "" && !exchange.InArea(c.Values[c.area], area) {
		return false, err
	}
	// A row that cannot be tied to its person would be read unseen. It still counts, but only its area is delivered.
	// The same goes for a row that may not be in force.
	identified := status == InForce && (c.person < 0 || c.identify(r))
	for i, f := range c.item.Fields {
		switch {
		case i == c.area || !c.Wanted[i]:
		case !identified || i == c.person:
			c.Invalid[i] = !identified
		default:
			var bad *normalize.Error
			c.Values[i], bad = c.item.Convert(f, r.Values[i])
			if c.Invalid[i] = bad != nil; bad != nil {
				c.Report.Add(badCell(r.Line, c.columns[i], bad))
			}
		}
	}
	return true, nil
}

// StatusOf profiles a row, and reports it if it is doubtful.
func (c *RowConverter) statusOf(r Row) (RowStatus, error) {
	if r.Malformed {
		return undeclared, nil // assign reports it
	}
	var person string
	if c.person >= 0 {
		person = normalize.Text(r.Values[c.person])
	}
	judged, err := c.survey.add(r, person)
	if err == nil && c.order != nil {
		c.order.add(r, &c.survey, roworder.Entry{Subject: c.subjectOf(r, person), Ended: judged.status == NotInForce})
	}
	c.changes.add(&c.item.Contract, r.Values, judged.status)
	if judged.status == undeclared {
		c.Report.Add(judged.cause.finding(r.Line, judged.column))
	}
	return judged.status, err
}

// subjectOf returns what a row is about: its person or, in a table without people, all that is not a figure or a date.
func (c *RowConverter) subjectOf(r Row, person string) string {
	if c.person >= 0 {
		return strings.ToUpper(person)
	}
	var labels []string
	for i, f := range c.item.Fields {
		if f.Type != "number" && f.Type != "date" {
			labels = append(labels, normalize.Text(r.Values[i]))
		}
	}
	return strings.Join(labels, "\x00")
}

// assign reads the row's division code, and reports whether the row can be delivered to anybody.
func (c *RowConverter) assign(r Row) bool {
	if r.Malformed {
		c.Report.Add(quality.NewFinding(quality.Unidentified, r.Line, "",
			"the row has too few or too many cells, or a misplaced quote",
			"give it one cell per column, quote cells that contain the delimiter, and keep it below the header"))
		return false
	}
	if c.area < 0 {
		return true
	}
	code, ok := c.item.decode(c.item.Fields[c.area], r.Values[c.area])
	if c.Values[c.area] = normalize.Division(code); !ok || c.Values[c.area] == "" {
		c.Report.Add(quality.NewFinding(quality.Unidentified, r.Line, c.columns[c.area],
			"the cell is not a division code",
			"use 6, 9 or 12 digits and export the column as text, or map the value with codes"))
		return false
	}
	return true
}

func (c *RowConverter) identify(r Row) bool {
	id := normalize.ParseID(exchange.Person, r.Values[c.person], c.item.Population)
	if id.State != normalize.Valid {
		c.sawRounded = c.sawRounded || id.Rounded()
		c.Report.Add(quality.NewFinding(quality.Quarantined, r.Line, c.columns[c.person], id.Cause, remedyReexport))
		return false
	}
	c.Values[c.person], c.sawZeroEnd = id.Key, c.sawZeroEnd || id.Rounded()
	return true
}

// Finish returns the report. Its Incomplete says why the rows cannot be delivered. It may return ErrReadAgain.
func (c *RowConverter) Finish(state LoadState) (quality.Report, error) {
	if err := c.survey.lookBack(state.Layout); err != nil {
		return quality.Report{}, err
	}
	r := &c.Report
	switch r.AsOf = state.AsOf; {
	case float64(r.Unidentified)*100 > c.item.maxUnidentified*float64(r.Rows):
		r.Incomplete = fmt.Sprintf("%d of %d rows are malformed or have no usable division code: correct them, "+
			"or have the owner accept a share of such rows with max_unidentified_percent", r.Unidentified, r.Rows)
	case c.changes.conflict:
		r.Incomplete = presentAndDeleted
	case c.sawRounded && c.sawZeroEnd: // some rounded numbers pass the check, and would name the wrong person
		r.Incomplete = fmt.Sprintf("a spreadsheet has rounded the identifiers: export column %s as text",
			c.columns[c.person])
	}
	size := measure(r.Rows, r.Unidentified, state)
	size.load = c.survey.finish(state, r)
	if state.File != nil {
		state.File.Order = c.order
		file, err := state.File.Run(size)
		if err != nil {
			return quality.Report{}, err
		}
		size.load.file.Store(file)
	}
	return WithHold(c.item.withDoubts(*r, size), c.item.Admit(size)), nil
}
