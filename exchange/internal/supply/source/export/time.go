package export

import (
	"slices"
	"strings"
	"time"

	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source"
)

// A timeColumn collects the dates in the column of a sheet that says when the data was taken.
type timeColumn struct {
	at    int // -1 if there is none
	dates map[string]bool
}

func newTimeColumn(header []source.Column) timeColumn {
	at := slices.IndexFunc(header, func(c source.Column) bool { return reading.IsDataTimeTitle(c.Name) })
	return timeColumn{at, map[string]bool{}}
}

// maxStatedDates bounds a timeColumn. One with more dates is about its rows.
const maxStatedDates = 2000

func (c timeColumn) add(r source.Row) {
	if c.at < 0 || r.Malformed || len(c.dates) > maxStatedDates {
		return
	}
	if date, _, _ := strings.Cut(normalize.Text(r.Cells[c.at]), " "); !c.dates[date] {
		c.dates[strings.Clone(date)] = true
	}
}

// stated returns the time that the sheet states so far, or the zero time.
func (c timeColumn) stated(sheet *sheetRows) time.Time {
	var cells []string
	if len(c.dates) <= maxStatedDates {
		for date := range c.dates {
			cells = append(cells, sheet.header[c.at].Name+":"+date)
		}
	}
	zone := sheet.item.CellFormat.Zone
	notes := append(sheet.Layout().Notes, sheet.SheetName())
	return source.EarlierTime(reading.StatedTime(cells, zone), reading.StatedTime(notes, zone))
}

// addStated takes the time that one sheet states. A workbook is as old as its oldest district, and as new as its last
// month.
func (e *fileReader) addStated(sheet string, stated time.Time) {
	isPeriod := reading.IsPeriodOrPlace(sheet) && strings.ContainsAny(sheet, "0123456789年月季批")
	if !isPeriod || e.state.Stated.IsZero() {
		e.state.Stated = source.EarlierTime(e.state.Stated, stated)
	} else if stated.After(e.state.Stated) {
		e.state.Stated = stated
	}
}
