package reading

import (
	"regexp"
	"strings"
	"time"

	"xinqiao/exchange/normalize"
)

var (
	// lastDayTitle matches the dates that are a row's last day. On other end dates, the row has already ended.
	lastDayTitle = regexp.MustCompile(`[至止]$|截[止至]|到期|期满|届满|有效期|期限|结束|until|through|expir|valid|end|yxq|jzrq`)
	period       = regexp.MustCompile(`^(?:自?\d{4}[\d\s\-/.年月日]{2,}?起?\s*(?:[至到~～—–－-]+)|至)\s*` +
		`((?:19|2\d|99)\d\d(?:[-/.年]\d|\d\d)[\d\-/.年月日]*|长期.*|永久.*)止?$`)
	monthForm = regexp.MustCompile(`^((?:19|20)\d\d)(?:(0[1-9]|1[0-2])|[-/年](0?[1-9]|1[0-2])月?份?|\.(0[1-9]|1[0-2]))$`)
)

// A Deadline reads the cells of a column whose dates end their rows.
type Deadline struct {
	format  normalize.Format
	lastDay bool
}

// NewDeadline returns the Deadline of a column with this title, whose dates are written in this format.
func NewDeadline(title string, format normalize.Format) Deadline {
	return Deadline{format: format, lastDay: lastDayTitle.MatchString(headword(title))}
}

// Force says whether a row still counts on a day, given as 2006-01-02. The cell may be empty, a date, a month or a
// period such as 2020-01-01至2025-12-31. Anything else is unknown.
func (d Deadline) Force(cell, day string) Force {
	cell = endOfPeriod(cell)
	end, err := d.format.Date(cell)
	if m := monthForm.FindStringSubmatch(normalize.Fold(cell)); err != nil && m != nil {
		month := "0" + strings.Join(m[2:], "")
		end = m[1] + "-" + month[len(month)-2:]
		day = day[:len("2006-01")]
	} else if err != nil && !normalize.IsNoEnd(cell) && !isEmpty(cell) {
		return UnknownForce
	}
	if end < "1971" || end > day || end == day && d.lastDay { // programs write early dates in place of none
		return InForce
	}
	return Ended
}

// endOfPeriod returns the second part of a period such as 2021.7.1-2026.6.30 or 2021-07-01至长期, or else the cell.
func endOfPeriod(cell string) string {
	if len(cell) <= len(time.DateOnly) || len(cell) > 64 || cell[0] != '1' && cell[0] != '2' && cell[0] < 0x80 {
		return cell
	}
	if m := period.FindStringSubmatch(cell); m != nil {
		return m[1]
	}
	return cell
}

// yearAndMonth returns YYYYMM for a cell that begins like a date from 1971 to 2089, and otherwise 0. It is fast enough
// for every cell of a load.
func yearAndMonth(cell string) int {
	if len(cell) < len("200601") || cell[0] != '1' && cell[0] != '2' {
		return 0
	}
	year, rest := leadingNumber(cell, 4)
	separated := strings.TrimLeft(rest, "-/.年")
	month, _ := leadingNumber(separated, 2)
	compact := len(separated) == len(rest)
	if year < 1971 || year > 2089 || month < 1 || month > 12 || compact && len(rest) != 2 && len(rest) != 4 {
		return 0
	}
	return 100*year + month
}

func leadingNumber(s string, digits int) (n int, rest string) {
	for ; digits > 0 && s != "" && s[0] >= '0' && s[0] <= '9'; digits-- {
		n = 10*n + int(s[0]-'0')
		s = s[1:]
	}
	return n, s
}

// Dates counts the cells of a column that look like dates.
type Dates struct {
	All    int
	Passed int // those up to the month of the data
}

// Add counts a trimmed cell. asOf is the time of the data.
func (d *Dates) Add(cell string, asOf time.Time) {
	month := yearAndMonth(cell)
	if month != 0 && !strings.Contains(cell, ":") { // a time of day is no period, and the pattern is slow
		month = yearAndMonth(endOfPeriod(cell))
	}
	if month == 0 {
		return
	}
	d.All++
	if year, last, _ := asOf.Date(); month <= 100*year+int(last) {
		d.Passed++
	}
}
