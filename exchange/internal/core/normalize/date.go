package normalize

import (
	"cmp"
	"regexp"
	"strings"
	"time"
	"unicode"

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
	// clock captures the half of the day before the time, hour, minute, second, the half after the time, and zone.
	clock = regexp.MustCompile(`^([上下]午)? ?([01]?\d|2[0-3])[:时]?([0-5]\d)分?(?::?([0-5]\d)(?:[.,]\d+)?秒?)?` +
		` ?([AaPp][Mm]|[上下]午)? ?(Z|UTC|GMT|(?:UTC|GMT)?[+-][01]\d(?::?[0-5]\d)?)?$`)
	// noEnd matches the far dates that stand for "without end".
	noEnd     = regexp.MustCompile(`^(?:9999-|\d999-|\d\d99-12-31|\d000-01-01|4712-12-31)`)
	noEndWord = regexp.MustCompile(`(?i)^\(?(?:至?(?:长期|永久|终[身生]|无限期)(?:有效)?|(?:无固定|不约定|[无不]限?)期限|永不过期|` +
		`permanent|perpetual|indefinite|long[- ]term|no expiry|never expires|infinity)\)?$`)
)

// A timestamp is a date with an optional time of day.
type timestamp struct {
	time.Time      // in UTC if it has no zone
	zoned     bool // it is an instant
}

// Date returns a date or timestamp as 2006-01-02, or "" for a zero date or a marker for no value. A timestamp with a
// zone gives its day in f.Zone.
func (f Format) Date(raw string) (string, error) {
	if day := f.PlainDate(raw); day != "" {
		return day, nil
	}
	s := fold(Text(raw))
	if noValue(s) || strings.Trim(s, "0-/.: ") == "" {
		return "", nil
	}
	t, err := f.parseTime(s)
	if err != nil {
		return "", err
	}
	return f.dayOf(t), nil
}

func (f Format) dayOf(t timestamp) string {
	// 9999-12-31 means "no end" in every zone.
	if local := t.In(cmp.Or(f.Zone, exchange.Zone())); t.zoned && local.Year() >= 0 && local.Year() <= 9999 {
		t.Time = local
	}
	return t.Format(time.DateOnly)
}

// Time reads the same forms as Date. A date alone is the start of its day in f.Zone.
func (f Format) Time(raw string) (time.Time, error) {
	t, err := f.parseTime(fold(Text(raw)))
	if err != nil || t.zoned {
		return t.Time, err
	}
	zone := cmp.Or(f.Zone, exchange.Zone())
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), 0, zone), nil
}

// IsNoEnd reports whether a cell has a word such as 长期 in place of an end date.
func IsNoEnd(cell string) bool { return noEndWord.MatchString(squeeze(fold(Text(cell)))) }

// plausibleDate is Date for a stored value, which may be what a program writes when it has none.
func (f Format) plausibleDate(raw string) (string, error) {
	day, err := f.Date(raw)
	if err != nil && IsNoEnd(raw) {
		return "9999-12-31", nil
	}
	switch day {
	case "", "0000-12-30", "0000-12-31", "0001-01-01", "0001-01-03", "1000-01-01", "1753-01-01", "1800-01-01",
		"1899-12-30", "1899-12-31", "1900-01-01":
		return "", err
	case "1970-01-01": // also a real date of birth
		if t, _ := f.Time(raw); t.Unix() == 0 && raw != day {
			return "", &Error{Cause: "the time is Unix time zero, which often means no value",
				Remedy: "store NULL or a date without a time, or map the value with codes"}
		}
	}
	if day < "1800" || day > "2200" && !noEnd.MatchString(day) {
		return "", &Error{Cause: "the date is before 1800 or after 2199",
			Remedy: "correct it, or give the field the type text"}
	}
	return day, nil
}

func (f Format) parseTime(s string) (timestamp, error) {
	t, err := f.parseNumeric(s)
	if err != nil {
		t, err = f.parseNumeric(numericDate(s))
	}
	return t, err
}

func (f Format) parseNumeric(s string) (timestamp, error) {
	for _, pattern := range [...]*regexp.Regexp{yearFirst, compactDate} {
		if m := pattern.FindStringSubmatch(s); m != nil {
			if pattern == yearFirst && hasMixedSeparators(s) {
				return timestamp{}, mixedSeparators()
			}
			return newTimestamp(atoi(m[1]), atoi(m[2]), atoi(m[3]), m[4])
		}
	}
	if m := yearLast.FindStringSubmatch(s); m != nil {
		day, month := atoi(m[1]), atoi(m[2])
		switch {
		case hasMixedSeparators(s):
			return timestamp{}, mixedSeparators()
		case f.DateOrder == MonthFirst, f.DateOrder == "" && month > 12:
			day, month = month, day
		case f.DateOrder == "" && day <= 12 && day != month:
			return timestamp{}, &Error{Cause: "the order of day and month is ambiguous",
				Remedy: "write the date as 2017-05-20, or set date_order to dmy or mdy in the source"}
		}
		return newTimestamp(atoi(m[3]), month, day, m[4])
	}
	switch {
	case shortYear.MatchString(s):
		return timestamp{}, badDate("the year has only two digits")
	case serialDate.MatchString(s):
		return timestamp{}, dayNumber()
	case strings.ContainsFunc(s, unicode.IsLetter):
		return timestamp{}, &Error{Cause: "the value is not a date",
			Remedy: "write the date as 2017-05-20; in a source, map a word with codes or the contract's no_end"}
	}
	return timestamp{}, badDate("the value is not a date")
}

// hasMixedSeparators reports whether the three numbers at the start of s may be a year and a range of months, as in
// 2026.1-12.
func hasMixedSeparators(s string) bool {
	separators := strings.FieldsFunc(s, unicode.IsDigit)
	first := strings.TrimSpace(separators[0])
	second := strings.TrimSpace(separators[1])
	return first != second && first+second != "年月"
}

func mixedSeparators() error {
	return &Error{Cause: "the date has mixed separators, and may be a range of months",
		Remedy: "write the date as 2017-05-20, or give the field the type text"}
}

// IsDayNumber reports whether a cell could be a spreadsheet's count of days, for a date from 1927 to 2099. It is never
// converted, because a file does not say whether the count starts in 1900 or in 1904.
func IsDayNumber(cell string) bool {
	whole, fraction, hasPoint := strings.Cut(strings.TrimSpace(cell), ".")
	return len(whole) == 5 && digits(whole) && whole >= "10000" && whole <= "73050" && (!hasPoint || digits(fraction))
}

func dayNumber() error {
	return &Error{Cause: "the date is a spreadsheet's serial number",
		Remedy: "format the column as dates and export again"}
}

func newTimestamp(year, month, day int, timeOfDay string) (timestamp, error) {
	m := clock.FindStringSubmatch(cmp.Or(timeOfDay, "0:00"))
	if m == nil {
		return timestamp{}, badDate("the date is followed by something other than a time")
	}
	if !validDay(year, month, day) {
		return timestamp{}, badDate("the calendar has no such day")
	}
	hour, zone := atoi(m[2]), time.UTC
	switch strings.ToUpper(m[1] + m[5]) {
	case "AM", "上午":
		hour %= 12
	case "PM", "下午":
		hour = hour%12 + 12
	}
	if offset := strings.TrimLeft(m[6], "ZUTCGM"); offset != "" {
		zone = time.FixedZone("", 60*minutesEast(offset))
	}
	return timestamp{time.Date(year, time.Month(month), day, hour, atoi(m[3]), atoi(m[4]), 0, zone), m[6] != ""}, nil
}

// minutesEast returns the offset of a zone that clock has matched.
func minutesEast(zone string) int {
	minutes := atoi(zone[1:3])*60 + atoi(strings.TrimPrefix(zone[3:], ":"))
	if zone[0] == '-' {
		return -minutes
	}
	return minutes
}

func validDay(year, month, day int) bool {
	return year >= 0 && month >= 1 && month <= 12 && day >= 1 &&
		(day <= 28 || time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC).Day() == day)
}

func badDate(cause string) error { return &Error{Cause: cause, Remedy: "write the date as 2017-05-20"} }
