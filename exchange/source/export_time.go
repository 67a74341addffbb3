package source

import (
	"slices"
	"strings"
	"time"

	"xinqiao/exchange/normalize"
	"xinqiao/exchange/reading"
)

// A timeColumn follows the column of a sheet that says when the data was taken.
type timeColumn struct {
	at     int // -1 if there is none
	title  string
	format normalize.Format
	cell   string // the last one
	latest string // the date
}

func newTimeColumn(header []column, format normalize.Format) timeColumn {
	c := timeColumn{format: format}
	c.at = slices.IndexFunc(header, func(c column) bool { return reading.IsDataTimeTitle(c.name) })
	if c.at >= 0 {
		c.title = header[c.at].name
	}
	return c
}

func (c *timeColumn) add(r row) {
	if c.at < 0 || r.malformed || r.cells[c.at] == c.cell {
		return
	}
	c.cell = r.cells[c.at]
	date, _ := c.format.Date(c.cell) // any other cell states nothing
	c.latest = max(c.latest, date)
}

// stated returns the time that the column or the sheet's notes state, or the zero time.
func (c *timeColumn) stated(notes []string) time.Time {
	inColumn := reading.StatedTime([]string{c.title + ":" + c.latest}, c.format.Zone)
	return earlierTime(inColumn, reading.StatedTime(notes, c.format.Zone))
}

// addStated takes the time that one sheet states. A workbook is as old as its oldest district, and as new as its last
// month.
func (e *exportReader) addStated(sheet string, stated time.Time) {
	isPeriod := reading.IsPeriodOrPlace(sheet) && strings.ContainsAny(sheet, "0123456789年月季批")
	if !isPeriod || e.state.stated.IsZero() {
		e.state.stated = earlierTime(e.state.stated, stated)
	} else if stated.After(e.state.stated) {
		e.state.stated = stated
	}
}
