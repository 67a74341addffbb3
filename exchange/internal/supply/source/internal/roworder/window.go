package roworder

import (
	"errors"
	"slices"
	"strings"
)

// A day counts from 1900 in months of 31 days. It is 0 for a cell without a date.
type day uint16

const (
	monthDays = 31
	yearDays  = 12 * monthDays
	// longestWindow is the longest time of which a register is taken to keep only the last rows.
	longestWindow = 6 * yearDays
	// unevenDays is how many more days a daily window may lose than it gains, as over a weekend at a month's end.
	unevenDays = 5
)

func (d day) month() day { return (d - 1) / monthDays }

// parseDay reads a date that begins with its year. A month or a year stands for its first day.
func parseDay(cell string) day {
	parts := [3]int{0, 1, 1}
	for i, width := range [3]int{4, 2, 2} {
		value, digits := 0, 0
		for digits < min(width, len(cell)) && cell[digits] >= '0' && cell[digits] <= '9' {
			value = 10*value + int(cell[digits]-'0')
			digits++
		}
		if digits == 0 {
			break
		}
		parts[i] = value
		cell = trimSeparator(cell[digits:])
	}
	year, month, date := parts[0]-1900, parts[1]-1, parts[2]
	if year < 0 || year >= 1<<16/yearDays || month < 0 || month >= 12 || date < 1 || date > monthDays {
		return 0
	}
	return day(year*yearDays + month*monthDays + date)
}

func trimSeparator(s string) string {
	if s != "" && (s[0] == '-' || s[0] == '/' || s[0] == '.') {
		return s[1:]
	}
	return strings.TrimPrefix(strings.TrimPrefix(s, "年"), "月")
}

// IsDate reports whether a cell can be read as a date, a month or a year.
func IsDate(cell string) bool { return parseDay(cell) != 0 }

// A window is the range of one column's dates.
type window struct{ oldest, newest day }

func readWindows(r Record) (map[string]window, error) {
	var found [MaxDates]window
	s := r.scan()
	for s.next() {
		for i, d := range s.days {
			if w := &found[i]; d != 0 {
				w.newest = max(w.newest, d)
				if w.oldest == 0 || d < w.oldest {
					w.oldest = d
				}
			}
		}
	}
	windows := map[string]window{}
	for i, name := range s.dateColumns[:min(len(s.dateColumns), MaxDates)] {
		windows[name] = found[i]
	}
	return windows, s.err
}

// cutoff returns the day before which rows may have rolled off between two windows, or 0. A window moves by days, or
// drops its oldest month before it gains the next. If it has become any shorter, a sorted file may have lost its end.
func (w window) cutoff(now window) day {
	dropped := int(now.oldest) - int(w.oldest)
	gained := int(now.newest) - int(w.newest)
	switch {
	case dropped <= 0 || w.newest < now.oldest || w.newest-w.oldest > longestWindow:
		return 0
	case gained > 0 && dropped <= gained+unevenDays:
		return now.oldest
	case int(now.oldest.month()-w.oldest.month()) <= 1+int(now.newest.month())-int(w.newest.month()):
		return now.oldest.month()*monthDays + 1
	}
	return 0
}

// cutoffs has a result of cutoff for each date column of Before.
type cutoffs [MaxDates]day

func (c cutoffs) covers(days [MaxDates]day) bool {
	return slices.ContainsFunc([]int{0, 1, 2}, func(i int) bool { return days[i] != 0 && days[i] < c[i] })
}

// rolledOff finds the date columns whose oldest rows have all disappeared.
func (c Comparison) rolledOff(absent positions) (found cutoffs, err error) {
	was, beforeErr := readWindows(c.Before)
	now, nowErr := readWindows(c.Now)
	if err := errors.Join(beforeErr, nowErr); err != nil {
		return found, err
	}
	before := c.Before.scan()
	for i, name := range before.dateColumns {
		found[i] = was[name].cutoff(now[name])
	}
	for before.next() {
		for i, d := range before.days {
			if d != 0 && d < found[i] && !absent.has(before.position) { // the row has only got a newer date
				found[i] = 0
			}
		}
	}
	return found, before.err
}
