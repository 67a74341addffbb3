package source

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source/internal/profile"
)

// ClockSkew is how far the clock of a source may be ahead.
const ClockSkew = 5 * time.Minute

// LoadState is what a source says about its own data.
type LoadState struct {
	AsOf   time.Time       // zero if it does not say
	Rows   []int           // its counts of its rows
	Layout profile.Layout  // of a file
	File   *FileComparison // of a table's export
	Stated time.Time       // in a file; zero if it states none

	Unchecked error // why the checks of a database allow no delivery of its table
}

// Equal reports whether both state the same time and the same counts.
func (s LoadState) Equal(other LoadState) bool {
	return s.AsOf.Equal(other.AsOf) && slices.Equal(s.Rows, other.Rows)
}

// EarlierTime returns the earlier of two times of data, where zero means current.
func EarlierTime(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// DataTime reads the time that a source gives for its data: a date, a timestamp, or Unix time.
func (m *Mapping) DataTime(raw string, now time.Time) (time.Time, error) {
	at, err := ParseTime(m.CellFormat, raw)
	if err == nil && at.Unix() <= 0 {
		err = errors.New("the time is a placeholder")
	} else if at.Sub(now) > ClockSkew {
		err = errors.New("the time is in the future: check the source's clock and the item's zone")
	}
	return at, err
}

// ParseTime also reads Unix time in seconds or milliseconds.
func ParseTime(format normalize.Format, raw string) (time.Time, error) {
	if n, err := strconv.ParseInt(raw, 10, 64); err == nil && len(raw) == len("1700000000") {
		return time.Unix(n, 0), nil
	} else if err == nil && len(raw) == len("1700000000000") {
		return time.UnixMilli(n), nil
	}
	return format.Time(raw)
}
