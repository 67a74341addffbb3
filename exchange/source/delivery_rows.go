package source

import (
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source/internal/roworder"
)

// rowConverter converts the rows of a table one by one, and reports what is wrong with them.
type rowConverter struct {
	item         *mapping
	columns      []string // in the source, in the catalogue's order
	area, person int      // positions among the item's fields; -1 if there is none
	wanted       []bool   // the fields to convert

	// The last row, in the catalogue's order:
	values  []string
	invalid []bool

	order                  *rowOrder
	changes                changeLog
	survey                 survey
	report                 Report
	sawRounded, sawZeroEnd bool // see finish
}

// newRowConverter begins a pass over all rows. The caller closes the result.
func newRowConverter(item *mapping, rows rowScanner, o Office) (*rowConverter, error) {
	n := len(item.Fields)
	c := &rowConverter{item: item, columns: rows.columns(), area: item.position(item.Table.Area),
		person: item.position(item.Table.Person), wanted: slices.Repeat([]bool{true}, n),
		values: make([]string, n), invalid: make([]bool, n), report: Report{Scanned: true},
		survey: newSurvey(item)}
	if _, isExport := rows.(fileScanner); isExport {
		c.order = newRowOrder(item, o)
	}
	return c, c.order.restart()
}

// close deletes the converter's temporary files.
func (c *rowConverter) close() { c.order.close() }

// convert sets values and invalid if the row counts and lies in the area, and reports that. "" is every area.
func (c *rowConverter) convert(r row, area string) (bool, error) {
	if c.survey.takeHeading(r) {
		return false, nil
	}
	c.report.Rows++
	status, err := c.statusOf(r)
	if err != nil || status >= notInForce || !c.assign(r) || area != "" && !exchange.InArea(c.values[c.area], area) {
		return false, err
	}
	// A row that cannot be tied to its person would be read unseen. It still counts, but only its area is delivered.
	// The same goes for a row that may not be in force.
	identified := status == inForce && (c.person < 0 || c.identify(r))
	for i, f := range c.item.Fields {
		switch {
		case i == c.area || !c.wanted[i]:
		case !identified || i == c.person:
			c.invalid[i] = !identified
		default:
			var bad *normalize.Error
			c.values[i], bad = c.item.convert(f, r.values[i])
			if c.invalid[i] = bad != nil; bad != nil {
				c.report.add(Finding{BadCell, r.line, c.columns[i], bad.Cause, bad.Remedy, bad.CauseKey})
			}
		}
	}
	return true, nil
}

// statusOf profiles a row, and reports it if it is doubtful.
func (c *rowConverter) statusOf(r row) (rowStatus, error) {
	if r.malformed {
		return undeclared, nil // assign reports it
	}
	var person string
	if c.person >= 0 {
		person = normalize.Text(r.values[c.person])
	}
	judged, err := c.survey.add(r, person)
	if err == nil && c.order != nil {
		c.order.add(r, &c.survey, roworder.Entry{Subject: c.subjectOf(r, person), Ended: judged.status == notInForce})
	}
	c.changes.add(&c.item.contract, r.values, judged.status)
	if judged.status == undeclared {
		c.report.add(judged.cause.finding(r.line, judged.column))
	}
	return judged.status, err
}

// subjectOf returns what a row is about: its person or, in a table without people, all that is not a figure or a date.
func (c *rowConverter) subjectOf(r row, person string) string {
	if c.person >= 0 {
		return strings.ToUpper(person)
	}
	var labels []string
	for i, f := range c.item.Fields {
		if f.Type != "number" && f.Type != "date" {
			labels = append(labels, normalize.Text(r.values[i]))
		}
	}
	return strings.Join(labels, "\x00")
}

// assign reads the row's division code, and reports whether the row can be delivered to anybody.
func (c *rowConverter) assign(r row) bool {
	if r.malformed {
		c.report.add(newFinding(Unidentified, r.line, "", "the row has too few or too many cells, or a misplaced quote",
			"give it one cell per column, quote cells that contain the delimiter, and keep it below the header"))
		return false
	}
	if c.area < 0 {
		return true
	}
	code, ok := c.item.decode(c.item.Fields[c.area], r.values[c.area])
	if c.values[c.area] = normalize.Division(code); !ok || c.values[c.area] == "" {
		c.report.add(newFinding(Unidentified, r.line, c.columns[c.area], "the cell is not a division code",
			"use 6, 9 or 12 digits and export the column as text, or map the value with codes"))
		return false
	}
	return true
}

func (c *rowConverter) identify(r row) bool {
	id := normalize.ParseID(exchange.Person, r.values[c.person], c.item.population)
	if id.State != normalize.Valid {
		c.sawRounded = c.sawRounded || id.Rounded()
		c.report.add(newFinding(Quarantined, r.line, c.columns[c.person], id.Cause, remedyReexport))
		return false
	}
	c.values[c.person], c.sawZeroEnd = id.Key, c.sawZeroEnd || id.Rounded()
	return true
}

// finish returns the report. Its Incomplete says why the rows cannot be delivered. It may return errReadAgain.
func (c *rowConverter) finish(state loadState) (Report, error) {
	if err := c.survey.lookBack(state.layout); err != nil {
		return Report{}, err
	}
	r := &c.report
	switch r.AsOf = state.asOf; {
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
	if state.file != nil {
		state.file.order = c.order
		file, err := state.file.run(size)
		if err != nil {
			return Report{}, err
		}
		size.load.file.Store(file)
	}
	return withHold(c.item.withDoubts(*r, size), c.item.admit(size)), nil
}
