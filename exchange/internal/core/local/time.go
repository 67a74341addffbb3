package local

import (
	"iter"
	"regexp"
	"strconv"
	"time"
)

// RequestLife is how long a signed request is valid.
const RequestLife = 5 * time.Minute

// KeyLife is how long an idempotency key is kept at least. It outlasts the longest public holiday.
const KeyLife = 14 * 24 * time.Hour

// FromMillis converts Unix milliseconds to UTC.
func FromMillis(ms int64) time.Time { return time.UnixMilli(ms).UTC() }

// FromSeconds converts Unix seconds to UTC, and 0 to the zero time.
func FromSeconds(seconds int64) time.Time {
	if seconds == 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}

// ToSeconds is the inverse of FromSeconds.
func ToSeconds(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.Unix()
}

var (
	spanForm = regexp.MustCompile(`^P([1-9][0-9]{0,3}[YMWD]){1,4}$`)
	spanPart = regexp.MustCompile(`([0-9]+)([YMWD])`)
)

// PeriodParts yields the amount and unit (Y, M, W or D) of each part of an ISO 8601 duration. It yields nothing if
// the duration is malformed.
func PeriodParts(period string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		if !spanForm.MatchString(period) {
			return
		}
		for _, m := range spanPart.FindAllStringSubmatch(period, -1) {
			if n, _ := strconv.Atoi(m[1]); !yield(n, m[2]) { // at most four digits
				return
			}
		}
	}
}

// AddPeriod adds an ISO 8601 duration of whole days, weeks, months and years.
func AddPeriod(t time.Time, span string) time.Time {
	for n, unit := range PeriodParts(span) {
		switch unit {
		case "Y":
			t = t.AddDate(n, 0, 0)
		case "M":
			t = t.AddDate(0, n, 0)
		case "W":
			t = t.AddDate(0, 0, 7*n)
		case "D":
			t = t.AddDate(0, 0, n)
		}
	}
	return t
}

// Later returns the later of two times.
func Later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
