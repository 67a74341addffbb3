package source

import (
	"cmp"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/quality"
)

// maxAgeDays returns how old the data may be. Unless the owner has said, it allows for several missed updates, for
// holidays, and for data that is delivered well after its period.
func (m *Mapping) maxAgeDays() float64 {
	days := 900.0
	switch m.Updated {
	case "realtime", "daily":
		days = 21
	case "weekly":
		days = 45
	case "monthly":
		days = 120
	case "quarterly":
		days = 300
	}
	return cmp.Or(m.Contract.MaxAgeDays, days)
}

func daysBetween(from, to time.Time) float64 { return to.Sub(from).Hours() / 24 }

// CheckAge returns ErrHeld if the data is too old. AsOf is zero for current data.
func (m *Mapping) CheckAge(asOf, now time.Time) error {
	if asOf.IsZero() || daysBetween(asOf, now) <= m.maxAgeDays() {
		return nil
	}
	return meaningHold(exchange.Messagef("the data is of %s, and nothing is answered from data older than %g days: "+
		"deliver newer data, correct the date in the file's title or notes, or set max_age_days in the item's contract",
		quality.CalendarDay(asOf), m.maxAgeDays()))
}

// withAge adds to a report that its data is too old or, from half of its maximum age on, when it will be.
func (m *Mapping) withAge(r quality.Report, now time.Time) quality.Report {
	if tooOld := m.CheckAge(r.AsOf, now); tooOld != nil {
		r.TooOld = true
		return WithHold(r, tooOld)
	}
	if !r.AsOf.IsZero() && 2*daysBetween(r.AsOf, now) > m.maxAgeDays() {
		r.Expires = r.AsOf.Add(time.Duration(m.maxAgeDays() * float64(24*time.Hour)))
	}
	return r
}
