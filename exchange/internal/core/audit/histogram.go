package audit

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/index"
)

// Counts is a number of entries by outcome.
type Counts struct {
	Allowed, NoRecord, Denied int
	Other                     int // entries that are not decisions
}

// Total returns the number of entries.
func (c Counts) Total() int { return c.Allowed + c.NoRecord + c.Denied + c.Other }

func (c *Counts) add(o exchange.Outcome) { c.addMany(o, 1) }

func (c *Counts) addMany(o exchange.Outcome, n int) {
	switch o {
	case exchange.Allowed:
		c.Allowed += n
	case exchange.NoRecord:
		c.NoRecord += n
	case exchange.Refused:
		c.Denied += n
	default:
		c.Other += n
	}
}

// Sum adds counts up.
func Sum(list []Counts) (sum Counts) {
	for _, c := range list {
		sum = Counts{sum.Allowed + c.Allowed, sum.NoRecord + c.NoRecord, sum.Denied + c.Denied, sum.Other + c.Other}
	}
	return sum
}

// Periods are Count consecutive periods of equal length.
type Periods struct {
	Start  time.Time
	Length time.Duration
	Count  int
}

// At returns the start of period i. At(Count) is the end of the last.
func (p Periods) At(i int) time.Time { return p.Start.Add(time.Duration(i) * p.Length) }

// Day is the length of every day in China, which has no daylight saving time.
const Day = 24 * time.Hour

// Floor returns the start of the period that holds t, where periods of that length start at midnight in China.
func Floor(t time.Time, length time.Duration) time.Time {
	_, seconds := t.In(exchange.Zone()).Zone()
	offset := time.Duration(seconds) * time.Second
	return t.Add(offset).Truncate(length).Add(-offset).In(exchange.Zone())
}

// Covering returns round periods that cover first to last: at least 12, and at most 62 for up to ten years.
func Covering(first, last time.Time) Periods {
	const fewest, most = 12, 62
	var p Periods
	for _, p.Length = range []time.Duration{time.Minute, 5 * time.Minute, 15 * time.Minute, time.Hour, 6 * time.Hour,
		Day, 7 * Day, 28 * Day, 91 * Day} {
		p.Start = Floor(first, p.Length)
		if p.Count = int(last.Sub(p.Start)/p.Length) + 1; p.Count <= most {
			break
		}
	}
	if p.Count < fewest {
		p.Start, p.Count = p.At(p.Count-fewest), fewest
	}
	return p
}

// Histogram counts the rows that match q in each period.
func Histogram(f index.Finder, q exchange.LedgerQuery, p Periods) []Counts {
	counts := make([]Counts, p.Count)
	f.CountByPeriod(q, p.Start, p.Length, func(period int, o exchange.Outcome, rows int) {
		if period < p.Count {
			counts[period].addMany(o, rows)
		}
	})
	return counts
}
