package normalize

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"xinqiao/exchange"
)

// DateOrder says how to read a date that ends with the year. The zero value refuses one that has two readings.
type DateOrder string

// The date orders.
const (
	DayFirst   DateOrder = "dmy"
	MonthFirst DateOrder = "mdy"
)

var (
	yearFirst   = regexp.MustCompile(`^(\d{4}) ?[-/.年 ] ?(\d\d?) ?[-/.月 ] ?(\d\d?)(?: ?[日号] ?|\.?$|[ T]+)(.*)$`)
	compactDate = regexp.MustCompile(`^((?:1[89]|2\d|99)\d\d)(\d\d)(\d\d)(?:\.0+$|[ T]?(.*)$)`)
	yearLast    = regexp.MustCompile(`^(\d\d?)[-/.] ?(\d\d?)[-/.] ?(\d{4})(?:$|,? +)(.*)$`)
	shortYear   = regexp.MustCompile(`^\d\d?[-/.年]\w{1,3}[-/.月]\d\d?(?:\D|$)`)
	serialDate  = regexp.MustCompile(`^\d{5}(?:\.\d+)?$`)
	// clock captures hour, minute and zone. A 12-hour time has no zone, so it never changes the day.
	clock = regexp.MustCompile(`^(?:[上下]午 ?)?([01]?\d|2[0-3])[:时]?([0-5]\d)分?(?::?[0-5]\d(?:[.,]\d+)?秒?)?` +
		` ?(?:[AaPp][Mm]|(Z|UTC|GMT|[+-][01]\d(?::?[0-5]\d)?))?$`)
)

var monthNameLayouts = [...]string{"2 Jan 2006", "2 January 2006", "2-Jan-2006", "Jan 2, 2006", "January 2, 2006"}

// Date returns a date or timestamp as 2006-01-02, or "" for a zero date or a marker for no value. A timestamp with a
// zone gives its day in f.Zone.
func (f Format) Date(raw string) (string, error) {
	if canonicalDate(raw) {
		return raw, nil
	}
	s := fold(Text(raw))
	if noValue(s) || strings.Trim(s, "0-/.: ") == "" {
		return "", nil
	}
	for _, pattern := range [...]*regexp.Regexp{yearFirst, compactDate} {
		if m := pattern.FindStringSubmatch(s); m != nil {
			return f.day(atoi(m[1]), atoi(m[2]), atoi(m[3]), m[4])
		}
	}
	if m := yearLast.FindStringSubmatch(s); m != nil {
		day, month := atoi(m[1]), atoi(m[2])
		switch {
		case f.DateOrder == MonthFirst, f.DateOrder == "" && month > 12:
			day, month = month, day
		case f.DateOrder == "" && day <= 12 && day != month:
			return "", &Error{"the order of day and month is ambiguous",
				"write the date as 2017-05-20, or set date_order to dmy or mdy in the source"}
		}
		return f.day(atoi(m[3]), month, day, m[4])
	}
	for _, layout := range monthNameLayouts {
		if t, err := time.Parse(layout, s); err == nil {
			return t.Format(time.DateOnly), nil
		}
	}
	switch {
	case shortYear.MatchString(s):
		return "", badDate("the year has only two digits")
	case serialDate.MatchString(s):
		return "", &Error{"the date is a spreadsheet's serial number", "format the column as dates and export again"}
	}
	return "", badDate("the value is not a date")
}

func (f Format) day(year, month, day int, timeOfDay string) (string, error) {
	m := clock.FindStringSubmatch(timeOfDay)
	if m == nil && timeOfDay != "" {
		return "", badDate("the date is followed by something other than a time")
	}
	if m != nil && m[3] != "" && validDay(year, month, day) {
		t := time.Date(year, time.Month(month), day, atoi(m[1]), atoi(m[2])-minutesEast(m[3]), 0, 0, time.UTC)
		t = t.In(cmp.Or(f.Zone, exchange.Zone()))
		if t.Year() <= 9999 { // 9999-12-31 means "no end" in every zone
			year, month, day = t.Year(), int(t.Month()), t.Day()
		}
	}
	if !validDay(year, month, day) {
		return "", badDate("the calendar has no such day")
	}
	return fmt.Sprintf("%04d-%02d-%02d", year, month, day), nil
}

// minutesEast returns the offset of a zone that clock has matched.
func minutesEast(zone string) int {
	if zone[0] != '+' && zone[0] != '-' {
		return 0
	}
	minutes := atoi(zone[1:3])*60 + atoi(strings.TrimPrefix(zone[3:], ":"))
	if zone[0] == '-' {
		return -minutes
	}
	return minutes
}

func canonicalDate(s string) bool {
	return len(s) == len(time.DateOnly) && s[4] == '-' && s[7] == '-' &&
		digits(s[:4]) && digits(s[5:7]) && digits(s[8:]) && validDay(atoi(s[:4]), atoi(s[5:7]), atoi(s[8:]))
}

func validDay(year, month, day int) bool {
	return year >= 0 && month >= 1 && month <= 12 && day >= 1 &&
		(day <= 28 || time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC).Day() == day)
}

func badDate(cause string) error { return &Error{cause, "write the date as 2017-05-20"} }
