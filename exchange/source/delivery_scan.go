package source

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange/source/internal/dialect"
)

// rowScanner reads all rows of an item that is a table. It is safe for concurrent use.
type rowScanner interface {
	// version changes with the data. It is empty if the source cannot tell.
	version() (string, error)
	// columns returns the source's names of the item's fields, in the catalogue's order.
	columns() []string
	// ping tests cheaply that the source can be reached.
	ping(ctx context.Context) error
	// scan calls visit with each row of one state of the data, and describes that state. After an error,
	// rows may be missing. The row's values are reused.
	scan(ctx context.Context, visit func(row) error) (loadState, error)
}

// exportScanner reads an exported file.
type exportScanner struct {
	export *export // for its path and hash file; nothing is loaded into it
}

func newExportScanner(t *Tables, item *mapping, o Office) (rowScanner, error) {
	config := t.Items[item.Item]
	if config.Subject != "" {
		return nil, errors.New("a table has no subject: the catalogue names the fields with the area and the person")
	}
	if err := config.check(item); err != nil {
		return nil, err
	}
	return exportScanner{&export{Table: config, item: item, office: o, path: filepath.Join(t.Dir, config.File)}}, nil
}

func (s exportScanner) columns() []string { return s.export.item.contract.fieldColumns }

func (s exportScanner) version() (string, error) {
	v, _, err := s.export.readHash()
	return v.String(), err
}

func (s exportScanner) ping(context.Context) error {
	if _, _, err := s.export.readHash(); err != nil {
		return err
	}
	_, err := os.Stat(s.export.path)
	return err
}

func (s exportScanner) scan(ctx context.Context, visit func(row) error) (loadState, error) {
	x := s.export
	v, _, err := x.readHash()
	if err != nil {
		return loadState{}, err
	}
	file, modified, done, err := x.openVerified(ctx, v.hash)
	if err != nil {
		return loadState{}, err
	}
	defer func() { _ = done() }() // it was only read
	rows := exportReader{export: x, file: file}
	err = rows.each(visit)
	if err == nil {
		err = rows.eachUndeclared(func(sheet string, _ row) error { return undeclaredSheet(sheet) })
	}
	if err != nil {
		return loadState{}, x.errorf("%w", err)
	}
	rows.state.asOf = earlierTime(modified, rows.state.stated)
	rows.state.file = &fileComparison{export: x, hash: v.hash, modified: modified}
	return rows.state, nil
}

// databaseScanner runs an item's scan query.
type databaseScanner struct {
	db      *tables
	item    *mapping
	query   Query
	checker *checker
	names   []string
}

func newDatabaseScanner(db *tables, q Query, item *mapping) (rowScanner, error) {
	if q.Scan == "" || q.SQL != "" {
		return nil, errors.New("a table has a scan query that returns all rows, and no sql")
	}
	s := databaseScanner{db: db, item: item, query: q, checker: db.newChecker(q, item)}
	for _, f := range item.Fields {
		s.names = append(s.names, string(f.Name))
	}
	return s, nil
}

func (s databaseScanner) columns() []string { return s.names }

func (databaseScanner) version() (string, error) { return "", nil }

// ping also repeats the checks, so that the report has them before the first delivery.
func (s databaseScanner) ping(ctx context.Context) error {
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

func (s databaseScanner) scan(ctx context.Context, visit func(row) error) (state loadState, err error) {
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
	var header []column
	for i, name := range result.names {
		header = append(header, column{name: name})
		result.names[i] = strings.ToLower(name) // Oracle returns unquoted names in upper case
	}
	fields := slices.DeleteFunc(slices.Clone(result.names), func(name string) bool {
		return s.item.contract.names(name) && !slices.Contains(s.names, name)
	})
	if !slices.Equal(slices.Sorted(slices.Values(fields)), slices.Sorted(slices.Values(s.names))) {
		return state, fmt.Errorf("%w: the scan query returns the columns %q, want %q",
			ErrMapping, result.names, s.names)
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
		if err := visit(row{line: line, values: values, cells: cells, header: header}); err != nil {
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
	state.unchecked = tx.withheld(state, dialect.Absences)
	if err := tx.checkStateAfterScan(ctx, s.query.State, s.item, state); err != nil {
		return state, err
	}
	state.asOf = earlierTime(cmp.Or(state.asOf, began), tx.replayed)
	return state, tx.Rollback()
}
