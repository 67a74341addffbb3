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
)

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

// readState runs the state query, and notes its result for the report.
func (q *query) readState(ctx context.Context, tx transaction) (loadState, error) {
	state, err := tx.state(ctx, q.State, q.item, tx.began)
	if errors.Is(err, ErrHeld) {
		q.update(func(s *scanStatus) { s.held = err })
	}
	return state, err
}
