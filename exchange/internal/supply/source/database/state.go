package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source"
)

// state runs an item's state query, if it has one. It returns ErrHeld unless the load is positively finished.
func (tx transaction) state(
	ctx context.Context, query string, item *source.Mapping, now time.Time,
) (s source.LoadState, err error) {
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
		return s, cmp.Or(err, withoutValues(result.Err()),
			source.Heldf("the state query does not return exactly one row"))
	}
	for i, name := range result.names {
		switch cell := normalize.Text(cells[i]); strings.ToLower(name) {
		case "ready":
			if !slices.Contains([]string{"1", "t", "true", "y", "yes"}, strings.ToLower(cell)) {
				return s, source.Heldf("the state query says that the load has not finished")
			}
		case "as_of":
			if s.AsOf, err = item.DataTime(cell, now); err != nil {
				return s, source.Heldf("the state query has no usable as_of: %s", err.Error())
			}
		case "row_count":
			n, err := strconv.Atoi(cell)
			if s.Rows = []int{n}; err != nil || n < 0 {
				return s, source.Heldf("the state query has no usable row_count")
			}
		default:
			return s, fmt.Errorf("%w: state query: column %q is not ready, as_of or row_count", source.ErrMapping, name)
		}
	}
	tx.checker.dated.Store(!s.AsOf.IsZero())
	if s.AsOf.IsZero() { // otherwise the replicated data dates itself
		return s, tx.undated()
	}
	return s, nil
}

// checkStateAfterScan returns ErrHeld if a load has run during a scan. Some tables have no snapshots, such as MyISAM's.
func (tx transaction) checkStateAfterScan(
	ctx context.Context, query string, item *source.Mapping, before source.LoadState,
) error {
	after, err := tx.state(ctx, query, item, tx.began.Add(scanTimeout))
	live := tx.began.Sub(before.AsOf) < source.ClockSkew // such an as_of moves with the clock or with each write
	if err == nil && !live && !after.AsOf.Equal(before.AsOf) {
		return source.Heldf("the table was loaded again during its scan")
	}
	return err
}

// readState runs the state query, and notes its result for the report.
func (q *query) readState(ctx context.Context, tx transaction) (source.LoadState, error) {
	state, err := tx.state(ctx, q.State, q.item, tx.began)
	if errors.Is(err, source.ErrHeld) {
		q.update(func(s *scanStatus) { s.held = err })
	}
	return state, err
}
