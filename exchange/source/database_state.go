package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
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

// state runs an item's state query, if it has one. It returns ErrHeld unless the load is positively finished.
func (tx transaction) state(ctx context.Context, query string, item *mapping, now time.Time) (s loadState, err error) {
	if query == "" {
		return s, tx.undated()
	}
	result, err := tx.selectText(ctx, query)
	if err != nil {
		return s, fmt.Errorf("state query: %w", err)
	}
	defer result.Close()
	var cells []string
	if result.Next() {
		cells, err = result.cells()
	}
	if err != nil || cells == nil || result.Next() || result.Err() != nil {
		return s, cmp.Or(err, withoutValues(result.Err()), heldf("the state query does not return exactly one row"))
	}
	for i, name := range result.names {
		switch cell := normalize.Text(cells[i]); strings.ToLower(name) {
		case "ready":
			if !slices.Contains([]string{"1", "t", "true", "y", "yes"}, strings.ToLower(cell)) {
				return s, heldf("the state query says that the load has not finished")
			}
		case "as_of":
			if s.asOf, err = item.dataTime(cell, now); err != nil {
				return s, heldf("the state query has no usable as_of: %s", err.Error())
			}
		case "row_count":
			n, err := strconv.Atoi(cell)
			if s.rows = []int{n}; err != nil || n < 0 {
				return s, heldf("the state query has no usable row_count")
			}
		default:
			return s, fmt.Errorf("%w: state query: column %q is not ready, as_of or row_count", ErrMapping, name)
		}
	}
	tx.checker.dated.Store(!s.asOf.IsZero())
	if s.asOf.IsZero() { // otherwise the replicated data dates itself
		return s, tx.undated()
	}
	return s, nil
}

// checkStateAfterScan returns ErrHeld if a load has run during a scan. Some tables have no snapshots, such as MyISAM's.
func (tx transaction) checkStateAfterScan(ctx context.Context, query string, item *mapping, before loadState) error {
	after, err := tx.state(ctx, query, item, tx.began.Add(scanTimeout))
	live := tx.began.Sub(before.asOf) < clockSkew // such an as_of moves with the clock or with each write
	if err == nil && !live && !after.asOf.Equal(before.asOf) {
		return heldf("the table was loaded again during its scan")
	}
	return err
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

// readState runs the state query, and notes its result for the report.
func (q *query) readState(ctx context.Context, tx transaction) (loadState, error) {
	state, err := tx.state(ctx, q.State, q.item, tx.began)
	if errors.Is(err, ErrHeld) {
		q.update(func(s *scanStatus) { s.held = err })
	}
	return state, err
}
