package database

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
)

// tableScanner runs an item's scan query.
type tableScanner struct {
	db      *finder
	item    *source.Mapping
	query   Query
	checker *checker
	names   []string
}

// OpenTable implements source.TableOpener.
func (t *finder) OpenTable(item *source.Mapping) (source.RowScanner, error) {
	q := t.config.Queries[item.Item]
	if q.Scan == "" || q.SQL != "" {
		return nil, errors.New("a table has a scan query that returns all rows, and no sql")
	}
	s := tableScanner{db: t, item: item, query: q, checker: t.newChecker(q, item)}
	for _, f := range item.Fields {
		s.names = append(s.names, string(f.Name))
	}
	return s, nil
}

// Columns implements source.RowScanner.
func (s tableScanner) Columns() []string { return s.names }

// Version implements source.RowScanner.
func (tableScanner) Version() (string, error) { return "", nil }

// Ping also repeats the checks, so that the report has them before the first delivery.
func (s tableScanner) Ping(ctx context.Context) error {
	if err := s.db.inspect(ctx, s.checker); err != nil {
		return err
	}
	tx, err := s.db.begin(ctx, s.checker, sql.LevelDefault)
	if err != nil {
		return err
	}
	if s.checker.latestFindings()[dialect.Lag].Result != dialect.Fine {
		_, _ = tx.state(ctx, s.query.State, s.item, tx.began) // it may date the data; a delivery reports its errors
	}
	_ = tx.Rollback() // there is nothing to commit
	return nil
}

// Scan implements source.RowScanner.
func (s tableScanner) Scan(ctx context.Context, visit func(source.Row) error) (state source.LoadState, err error) {
	began := s.db.office.Clock()
	ctx, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel() // ends the query without reading the remaining rows
	tx, err := s.db.beginSnapshot(ctx, s.checker)
	if err != nil {
		return state, err
	}
	if state, err = tx.state(ctx, s.query.State, s.item, began); err != nil {
		return state, err
	}
	result, err := tx.selectData(ctx, s.query.Scan)
	if err != nil {
		return state, err
	}
	var header []source.Column
	for i, name := range result.names {
		header = append(header, source.Column{Name: name})
		result.names[i] = strings.ToLower(name) // Oracle returns unquoted names in upper case
	}
	fields := slices.DeleteFunc(slices.Clone(result.names), func(name string) bool {
		return s.item.Contract.Names(name) && !slices.Contains(s.names, name)
	})
	if !slices.Equal(slices.Sorted(slices.Values(fields)), slices.Sorted(slices.Values(s.names))) {
		return state, fmt.Errorf("%w: the scan query returns the columns %q, want %q",
			source.ErrMapping, result.names, s.names)
	}
	values := make([]string, len(s.names))
	for line := 1; result.Next(); line++ {
		cells, err := result.cells()
		if err != nil {
			return state, err
		}
		for i, name := range s.names {
			values[i] = cells[slices.Index(result.names, name)]
		}
		if err := visit(source.Row{Line: line, Values: values, Cells: cells, Header: header}); err != nil {
			return state, err
		}
	}
	if err := result.Err(); err != nil {
		return state, withoutValues(err)
	}
	warned, err := tx.noteScanWarnings(ctx, s.query.Scan)
	if err := cmp.Or(err, warned.err()); err != nil {
		return state, err
	}
	state.Unchecked = tx.withheld(state, dialect.Absences)
	if err := tx.checkStateAfterScan(ctx, s.query.State, s.item, state); err != nil {
		return state, err
	}
	state.AsOf = source.EarlierTime(cmp.Or(state.AsOf, began), tx.replayed)
	return state, tx.Rollback()
}
