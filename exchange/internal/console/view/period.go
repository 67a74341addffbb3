package view

import (
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
)

// A Period is the time from From to before To.
type Period struct{ From, To time.Time }

// DaysAround returns the whole days in China that cover first to last.
func DaysAround(first, last time.Time) Period {
	return Period{audit.Floor(first, audit.Day), audit.Floor(last, audit.Day).Add(audit.Day)}
}

// Days divides the period into days.
func (p Period) Days() audit.Periods {
	days := DaysAround(p.From, p.To.Add(-time.Nanosecond))
	return audit.Periods{Start: days.From, Length: audit.Day, Count: int(days.To.Sub(days.From) / audit.Day)}
}

// Name returns the period's first and last day.
func (p Period) Name(r *web.Request) string {
	first := web.Date(p.From)
	last := web.Date(p.To.Add(-time.Nanosecond))
	if first == last {
		return first
	}
	return r.T("period.days", first, last)
}

// RecentDays returns the name of the n days that end with today.
func RecentDays(n int) string { return "last-" + strconv.Itoa(n) + "-days" }

func recentDays(name string) (n int, ok bool) {
	const most = 9999
	n, _ = strconv.Atoi(strings.TrimSuffix(strings.TrimPrefix(name, "last-"), "-days"))
	return n, n > 0 && n <= most && name == RecentDays(n)
}

// NamedPeriod returns what a value of the parameter "period" means today. A saved link with such a name moves on with
// the calendar. Weeks begin on Monday.
func NamedPeriod(name string, now time.Time) (p Period, ok bool) {
	today := audit.Floor(now, audit.Day)
	if n, ok := recentDays(name); ok {
		return Period{today.AddDate(0, 0, 1-n), today.AddDate(0, 0, 1)}, true
	}
	year, month, _ := today.Date()
	firstOf := func(m time.Month) time.Time { return time.Date(year, m, 1, 0, 0, 0, 0, exchange.Zone()) }
	for _, unit := range []struct {
		current, previous string
		start             time.Time
		months, days      int
	}{
		{"today", "yesterday", today, 0, 1},
		{"this-week", "last-week", today.AddDate(0, 0, -int(today.Weekday()+6)%7), 0, 7},
		{"this-month", "last-month", firstOf(month), 1, 0},
		{"this-quarter", "last-quarter", firstOf(month - (month-1)%3), 3, 0},
		{"this-year", "last-year", firstOf(time.January), 12, 0},
	} {
		switch name {
		case unit.current:
			return Period{unit.start, unit.start.AddDate(0, unit.months, unit.days)}, true
		case unit.previous:
			return Period{unit.start.AddDate(0, -unit.months, -unit.days), unit.start}, true
		}
	}
	return Period{}, false
}

// PeriodTitle returns what people call a named period.
func PeriodTitle(r *web.Request, name string) string {
	if n, ok := recentDays(name); ok {
		return r.T("period.recent", n)
	}
	return r.T("period." + name)
}

// Fixed returns a copy in which a named period is replaced with its dates.
func (f Filter) Fixed(now time.Time) Filter {
	p, ok := NamedPeriod(f["period"], now)
	if !ok {
		return f
	}
	return f.With("period", "").During(p.From, p.To)
}

// A Preset is a link to the same page for another period.
type Preset struct {
	Text, Address string
	Current       bool
}

// Presets returns the input of the template "presets", for the page at path.
func Presets(r *web.Request, f Filter, path string) (list []Preset) {
	for _, name := range []string{"today", RecentDays(7), RecentDays(TrendDays), "this-month", "last-month"} {
		address := f.With("period", name, "from", "", "to", "").At(path)
		list = append(list, Preset{PeriodTitle(r, name), address, f["period"] == name})
	}
	return list
}
