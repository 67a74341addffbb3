package source

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source/internal/profile"
)

// clockSkew is how far the clock of a source may be ahead.
const clockSkew = 5 * time.Minute

// loadState is what a source says about its own data.
type loadState struct {
	asOf   time.Time       // zero if it does not say
	rows   []int           // its counts of its rows
	layout profile.Layout  // of a file
	file   *fileComparison // of a table's export
	stated time.Time       // in a file; zero if it states none

	unchecked error // why the checks of a database allow no delivery of its table
}

func (s loadState) equal(other loadState) bool {
	return s.asOf.Equal(other.asOf) && slices.Equal(s.rows, other.rows)
}

// earlierTime returns the earlier of two times of data, where zero means current.
func earlierTime(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// dataTime reads the time that a source gives for its data: a date, a timestamp, or Unix time.
func (m *mapping) dataTime(raw string, now time.Time) (time.Time, error) {
	at, err := parseTime(m.format, raw)
	if err == nil && at.Unix() <= 0 {
		err = errors.New("the time is a placeholder")
	} else if at.Sub(now) > clockSkew {
		err = errors.New("the time is in the future: check the source's clock and the item's zone")
	}
	return at, err
}

// parseTime also reads Unix time in seconds or milliseconds.
func parseTime(format normalize.Format, raw string) (time.Time, error) {
	if n, err := strconv.ParseInt(raw, 10, 64); err == nil && len(raw) == len("1700000000") {
		return time.Unix(n, 0), nil
	} else if err == nil && len(raw) == len("1700000000000") {
		return time.UnixMilli(n), nil
	}
	return format.Time(raw)
}
