package nodetest

import (
	"sync"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/calendar"
)

// Now returns the time on the workday clock, which NewWorkday gives to its nodes. Use it instead of time.Now for every
// time that such a node judges.
//
// The clock runs at normal speed. Its first reading is 10:00 in China on a recent Tuesday that is a working day, so no
// test meets a night, a holiday or the end of a month by chance. It is at least a day behind the real clock, so a test
// that mixes the two up does not depend on the hour either.
func Now() time.Time { return time.Now().Add(workdayOffset()) }

var workdayOffset = sync.OnceValue(func() time.Duration {
	now := time.Now()
	return recentWorkday(now).Sub(now)
})

// recentWorkday returns where the workday clock starts. A test can move it by four days and stay in its month.
func recentWorkday(now time.Time) time.Time {
	const hour, lastDay = 10, 24
	workdays := calendar.Shipped()
	year, month, day := now.In(exchange.Zone()).Date()
	for ; ; day-- {
		start := time.Date(year, month, day, hour, 0, 0, 0, exchange.Zone())
		works, _ := workdays.Workday(start)
		if works && start.Weekday() == time.Tuesday && start.Day() <= lastDay && now.Sub(start) >= 24*time.Hour {
			return start
		}
	}
}

// NewWorkday is NewTLS13 for nodes on the workday clock; see Now. Prefer it, unless the test involves a program that
// has its own clock.
func NewWorkday(t testing.TB) *Cluster {
	t.Helper()
	c := NewWorkdayGMTLS(t)
	useTLS13(t, c.Network)
	return c
}

// NewWorkdayGMTLS is New for nodes on the workday clock.
func NewWorkdayGMTLS(t testing.TB) *Cluster {
	t.Helper()
	c := newCluster(t, bootstrap(t, demoMembers(), Now()))
	c.offset = workdayOffset()
	c.Clock = c.Now
	return c
}
