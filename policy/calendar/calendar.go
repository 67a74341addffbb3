// Package calendar counts working days (工作日) with the workdays that the State
// Council moves to weekends (调休), and says when a statutory period ends.
package calendar

import (
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"sync"
	"time"

	"xinqiao/exchange"
)

// Span is a stretch of days, both ends included, each as 2026-10-01.
type Span struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// Year is what the State Council's yearly notice says: the days off, weekends
// within them included, and the weekend days that are worked.
type Year struct {
	Year   int      `json:"year"`
	Notice string   `json:"notice"` // its document number
	Off    []Span   `json:"off"`
	Work   []string `json:"work"`
}

// errYear reports a year that is not a calendar's.
var errYear = errors.New("unusable calendar")

//go:embed cn/*.json
var shipped embed.FS

// Calendar knows some years. In the others weekends are off and nothing else. The
// zero Calendar knows none.
type Calendar struct {
	notices map[int]string
	moved   map[string]bool // a day that is not what its weekday says: whether it is worked
}

// Shipped returns the calendar of China, from 2025 on: each year is a file in cn.
func Shipped() Calendar { return embeddedCalendar() }

var embeddedCalendar = sync.OnceValue(func() Calendar {
	names, err := fs.Glob(shipped, "cn/*.json")
	if err != nil {
		panic(err) // the pattern is a constant
	}
	var years []Year
	for _, name := range names {
		var y Year
		b, err := shipped.ReadFile(name)
		if err := errors.Join(err, json.Unmarshal(b, &y)); err != nil {
			panic(err) // the files are compiled in, and a test reads them
		}
		years = append(years, y)
	}
	c, err := Calendar{}.With(years...)
	if err != nil {
		panic(err)
	}
	return c
})

// With returns a calendar that knows years as well, each in the place of what c has
// of it.
func (c Calendar) With(years ...Year) (Calendar, error) {
	next := Calendar{notices: maps.Clone(c.notices), moved: maps.Clone(c.moved)}
	if next.notices == nil {
		next.notices, next.moved = map[int]string{}, map[string]bool{}
	}
	for _, y := range years {
		maps.DeleteFunc(next.moved, func(day string, _ bool) bool { return day[:4] == fmt.Sprint(y.Year) })
		next.notices[y.Year] = y.Notice
		if err := next.take(y); err != nil {
			return Calendar{}, fmt.Errorf("%w: %d: %w", errYear, y.Year, err)
		}
	}
	return next, nil
}

func (c Calendar) take(y Year) error {
	if y.Notice == "" || len(y.Off) == 0 {
		return errors.New("it names no notice or no day off")
	}
	put := func(day time.Time, work bool) error {
		name := day.Format(time.DateOnly)
		if _, twice := c.moved[name]; twice {
			return fmt.Errorf("%s stands twice", name)
		}
		if day.Year() != y.Year || work && !weekend(day) {
			return fmt.Errorf("%s is of another year, or worked anyway", name)
		}
		c.moved[name] = work
		return nil
	}
	for _, s := range y.Off {
		from, err := parse(s.From)
		if err != nil {
			return err
		}
		to, err := parse(s.To)
		if err != nil {
			return err
		}
		if to.Before(from) || to.Sub(from) > 31*24*time.Hour {
			return fmt.Errorf("%s to %s is no stretch of days off", s.From, s.To)
		}
		for day := from; !day.After(to); day = day.AddDate(0, 0, 1) {
			if err := put(day, false); err != nil {
				return err
			}
		}
	}
	for _, s := range y.Work {
		day, err := parse(s)
		if err != nil {
			return err
		}
		if err := put(day, true); err != nil {
			return err
		}
	}
	return nil
}

func parse(day string) (time.Time, error) {
	return time.ParseInLocation(time.DateOnly, day, exchange.Zone())
}

func weekend(day time.Time) bool {
	return day.Weekday() == time.Saturday || day.Weekday() == time.Sunday
}

// Workday reports whether the day of t in Beijing is worked. known is false when
// no notice says so and the weekday decides.
func (c Calendar) Workday(t time.Time) (work, known bool) {
	day := t.In(exchange.Zone())
	_, known = c.notices[day.Year()]
	if work, moved := c.moved[day.Format(time.DateOnly)]; moved {
		return work, known
	}
	return !weekend(day), known
}

// KnownUntil returns when the first year without a notice begins, from the year of t on.
func (c Calendar) KnownUntil(t time.Time) time.Time {
	year := t.In(exchange.Zone()).Year()
	for c.notices[year] != "" {
		year++
	}
	return time.Date(year, time.January, 1, 0, 0, 0, 0, exchange.Zone())
}

// Deadline is the end of a period of working days.
type Deadline struct {
	End time.Time `json:"end"` // midnight behind the last day: who acts before it is in time
	// Provisional says that the period reaches into a year whose notice the calendar
	// does not have. The end may still move.
	Provisional bool `json:"provisional,omitempty"`
}

// After returns when a period of so many working days ends that begins with an
// event at from. The day of the event does not count (Civil Code Art. 201).
func (c Calendar) After(from time.Time, days int) Deadline {
	day := midnight(from)
	var d Deadline
	for left := days; left > 0; {
		day = day.AddDate(0, 0, 1)
		work, known := c.Workday(day)
		d.Provisional = d.Provisional || !known
		if work {
			left--
		}
	}
	d.End = day.AddDate(0, 0, 1)
	return d
}

// Late returns how many working days have begun since the deadline; none before it.
func (c Calendar) Late(d Deadline, at time.Time) int {
	n := 0
	for day := d.End.In(exchange.Zone()); !day.After(at); day = day.AddDate(0, 0, 1) {
		if work, _ := c.Workday(day); work {
			n++
		}
	}
	return n
}

// Left counts the working days that remain behind the day of at: none on the last one, and
// when the deadline is over.
func (c Calendar) Left(d Deadline, at time.Time) int {
	n := 0
	for day := midnight(at).AddDate(0, 0, 1); day.Before(d.End); day = day.AddDate(0, 0, 1) {
		if work, _ := c.Workday(day); work {
			n++
		}
	}
	return n
}

func midnight(t time.Time) time.Time {
	y, m, d := t.In(exchange.Zone()).Date()
	return time.Date(y, m, d, 0, 0, 0, 0, exchange.Zone())
}
