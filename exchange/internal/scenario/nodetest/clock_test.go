package nodetest

import (
	"testing"
	"time"
)

func TestRecentWorkday(t *testing.T) {
	for _, tc := range []struct{ why, now, want string }{
		{"an ordinary week", "2026-11-20T23:59:00+08:00", "2026-11-17T10:00:00+08:00"},
		{"less than a day ago", "2026-11-18T09:59:00+08:00", "2026-11-10T10:00:00+08:00"},
		{"a day ago, on a machine in UTC", "2026-11-18T02:00:00Z", "2026-11-17T10:00:00+08:00"},
		{"the end of the year", "2027-01-04T16:00:00+08:00", "2026-12-22T10:00:00+08:00"},
		{"the National Day holiday", "2026-10-09T12:00:00+08:00", "2026-09-22T10:00:00+08:00"},
		{"a year without a calendar", "2099-03-12T12:00:00+08:00", "2099-03-10T10:00:00+08:00"},
	} {
		now, err := time.Parse(time.RFC3339, tc.now)
		check(t, err)
		if got := recentWorkday(now).Format(time.RFC3339); got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.why, got, tc.want)
		}
	}
}
