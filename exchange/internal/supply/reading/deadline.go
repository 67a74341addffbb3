package reading

import (
	"regexp"
	"strings"
	"time"

	"xinqiao/exchange/internal/core/normalize"
)

var (
	// lastDayTitle matches the dates that are a row's last day. On other end dates, the row has already ended.
	lastDayTitle = regexp.MustCompile(`[至止]$|截[止至]|到期|期满|届满|有效期|期限|期间|起止|结束|until|through|expir|valid|end|yxq|jzrq`)
	period       = regexp.MustCompile(`^(?:自?\d{4}[\d\s\-/.年月日]{2,}?起?\s*(?:[至到~～—–－-]+)|至)\s*` +
		`((?:19|2\d|99)\d\d(?:[-/.年]\d|\d\d)[\d\-/.年月日]*|长期.*|永久.*)止?$`)
	monthRange = regexp.MustCompile(`^((?:19|20)\d\d)[.年/]\d\d?月?[-~～—至到](\d\d?)月?$`)
	monthForm  = regexp.MustCompile(`^((?:19|20)\d\d)(?:(0[1-9]|1[0-2])|[-/年](0?[1-9]|1[0-2])月?份?|` +
		`\.(0[1-9]|1[0-2]|[2-9]))$`)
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
	if force := d.plainForce(cell, day); force != UnknownForce {
		return force
	}
	return d.matchedForce(cell, day)
}

// plainForce is Force for only the commonest dates and periods. It needs no pattern.
func (d Deadline) plainForce(cell, day string) Force {
	if start, end, isPeriod := strings.Cut(cell, "至"); isPeriod && d.isPlainDay(start) && d.isPlainDay(end) {
		cell = end
	}
	end := d.format.PlainDate(cell)
	if end == "" {
		return UnknownForce
	}
	return d.forceOf(end, day)
}

// isPlainDay reports whether a text is a date without a time.
func (d Deadline) isPlainDay(text string) bool {
	return !strings.Contains(text, ":") && d.format.PlainDate(text) != ""
}

// matchedForce is Force by the patterns, which take as long as all else that a load does with a row.
func (d Deadline) matchedForce(cell, day string) Force {
	if len(cell) > longestCell {
		return UnknownForce
	}
	cell = endOfPeriod(cell)
	end, err := d.format.Date(cell)
	if err != nil {
		if m := monthForm.FindStringSubmatch(normalize.Fold(cell)); m != nil {
			month := "0" + strings.Join(m[2:], "")
			end = m[1] + "-" + month[len(month)-2:]
			day = day[:len("2006-01")]
		} else if !normalize.IsNoEnd(cell) && !isEmpty(cell) {
			return UnknownForce
		}
	}
	return d.forceOf(end, day)
}

// forceOf compares two days, or two months.
func (d Deadline) forceOf(end, day string) Force {
	standsForNone := end < "1901" || end == "1970-01-01" || end == "1969-12-31" // as programs write it
	if standsForNone || end > day || end == day && d.lastDay {
		return InForce
	}
	return Ended
}

// endOfPeriod returns the second part of a period such as 2021.7.1-2026.6.30 or 2026.1-12, or else the cell.
func endOfPeriod(cell string) string {
	if m := monthRange.FindStringSubmatch(cell); m != nil {
		return m[1] + "年" + m[2] + "月"
	}
	if len(cell) <= len(time.DateOnly) || len(cell) > 64 || cell[0] != '1' && cell[0] != '2' && cell[0] < 0x80 {
		return cell
	}
	if m := period.FindStringSubmatch(cell); m != nil {
		return m[1]
	}
	return cell
}
