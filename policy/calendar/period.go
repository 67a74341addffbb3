package calendar

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Period is a length of time as a law states it, such as "10 working days" or "1 month".
// The zero Period is over at once.
type Period struct {
	N    int
	Unit Unit
}

// Unit is what a period is counted in.
type Unit uint8

// The units. Days are whole ones, and months and years go by the date.
const (
	Workdays Unit = iota
	Hours
	Days
	Months
	Years
)

var units = [...][2]string{Workdays: {"working day", "working days"}, Hours: {"hour", "hours"}, Days: {"day", "days"},
	Months: {"month", "months"}, Years: {"year", "years"}}

// errPeriod reports what is no period.
var errPeriod = errors.New(`want a period such as "10 working days", "4 hours", "30 days", "1 month" or "3 years"`)

// ParsePeriod reads what String writes.
func ParsePeriod(s string) (Period, error) {
	number, name, _ := strings.Cut(s, " ")
	n, err := strconv.Atoi(number)
	for unit, names := range units {
		p := Period{N: n, Unit: Unit(unit)}
		if err == nil && n > 0 && n < 1000 && (name == names[0] || name == names[1]) && p.String() == s {
			return p, nil
		}
	}
	return Period{}, fmt.Errorf("%q: %w", s, errPeriod)
}

// String says it in English, as a profile has it.
func (p Period) String() string {
	if p.N == 1 {
		return "1 " + units[p.Unit][0]
	}
	return strconv.Itoa(p.N) + " " + units[p.Unit][1]
}

// ZH says the same in Chinese.
func (p Period) ZH() string {
	return fmt.Sprintf("%d %s", p.N, [...]string{Workdays: "个工作日", Hours: "小时", Days: "天", Months: "个月", Years: "年"}[p.Unit])
}

// Plus returns a period that is n of its units longer.
func (p Period) Plus(n int) Period { return Period{N: p.N + n, Unit: p.Unit} }

// From returns when the period is over that begins at a time. Working days need a calendar:
// without one they are over at once.
func (p Period) From(t time.Time) time.Time {
	switch p.Unit {
	case Hours:
		return t.Add(time.Duration(p.N) * time.Hour)
	case Days:
		return t.Add(time.Duration(p.N) * 24 * time.Hour)
	case Months:
		return months(t, p.N)
	case Years:
		return months(t, 12*p.N)
	}
	return t
}

// months goes on by so many months. A day that the last one does not have is its last day
// (Civil Code Art. 202).
func months(t time.Time, n int) time.Time {
	later := t.AddDate(0, n, 0)
	if over := later.Day(); over < t.Day() {
		return later.AddDate(0, 0, -over)
	}
	return later
}

// Due returns until when something has to be done that was asked for at from. A period that
// is not in working days and would end on a day off ends with the next working day (Civil Code
// Art. 203).
func (c Calendar) Due(from time.Time, p Period) Deadline {
	if p.Unit == Workdays {
		return c.After(from, p.N)
	}
	day := midnight(p.From(midnight(from)))
	for {
		work, known := c.Workday(day)
		if work {
			return Deadline{End: day.AddDate(0, 0, 1), Provisional: !known}
		}
		day = day.AddDate(0, 0, 1)
	}
}
