package source

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange/table"
)

// rowScanner reads all rows of an item that is a table. It is safe for concurrent use.
type rowScanner interface {
	// version changes with the data. It is empty if the source cannot tell.
	version() (string, error)
	// columns returns the source's names of the item's fields, in the catalogue's order.
	columns() []string
	// ping tests cheaply that the source can be reached.
	ping(ctx context.Context) error
	// scan calls visit with each row of one state of the data, and returns the time of that state. After an error,
	// rows may be missing. The row's values are reused.
	scan(ctx context.Context, visit func(row) error) (asOf time.Time, err error)
}

// exportScanner reads an exported file.
type exportScanner struct {
	export *export // for its path and hash file; nothing is loaded into it
	names  []string
}

func newExportScanner(t *Tables, item *mapping, o Office) (rowScanner, error) {
	config := t.Items[item.Item]
	if config.Subject != "" {
		return nil, errors.New("a table has no subject: the catalogue names the fields with the area and the person")
	}
	if err := config.check(item); err != nil {
		return nil, err
	}
	s := exportScanner{export: &export{Table: config, office: o, path: filepath.Join(t.Dir, config.File)}}
	for _, f := range item.Fields {
		s.names = append(s.names, config.Fields[f.Name])
	}
	return s, nil
}

func (s exportScanner) columns() []string { return s.names }

func (s exportScanner) version() (string, error) {
	v, _, err := s.export.readHash()
	return fmt.Sprintf("%x %d", v.hash, v.hashed.UnixNano()), err
}

func (s exportScanner) ping(context.Context) error {
	if _, _, err := s.export.readHash(); err != nil {
		return err
	}
	_, err := os.Stat(s.export.path)
	return err
}

func (s exportScanner) scan(ctx context.Context, visit func(row) error) (time.Time, error) {
	x := s.export
	v, _, err := x.readHash()
	if err != nil {
		return time.Time{}, err
	}
	file, modified, done, err := x.openVerified(ctx, v.hash)
	if err != nil {
		return modified, err
	}
	defer func() { _ = done() }() // it was only read
	rows, err := table.Stream(file, file.size, table.Options{Encoding: x.Encoding, Sheet: x.Sheet, Columns: s.names})
	if err != nil {
		return modified, x.errorf("%w", err)
	}
	defer rows.Close()
	positions, values := make([]int, len(s.names)), make([]string, len(s.names))
	for i, name := range s.names {
		if positions[i], err = rows.Index(name); err != nil {
			return modified, x.errorf("%w", err)
		}
	}
	for {
		r, err := rows.Next()
		if errors.Is(err, io.EOF) {
			return modified, nil
		} else if err != nil {
			return modified, x.errorf("%w", err)
		}
		for i, at := range positions {
			values[i] = r.Cells[at]
		}
		if err := visit(row{line: r.Line, values: values, malformed: r.Err != nil}); err != nil {
			return modified, err
		}
	}
}

// databaseScanner runs an item's scan query.
type databaseScanner struct {
	db    *tables
	item  *mapping
	query string
	names []string
}

func newDatabaseScanner(db *tables, q Query, item *mapping) (rowScanner, error) {
	if q.Scan == "" || q.SQL != "" {
		return nil, errors.New("a table has a scan query that returns all rows, and no sql")
	}
	s := databaseScanner{db: db, item: item, query: q.Scan}
	for _, f := range item.Fields {
		s.names = append(s.names, string(f.Name))
	}
	return s, nil
}

func (s databaseScanner) columns() []string { return s.names }

func (databaseScanner) version() (string, error) { return "", nil }

func (s databaseScanner) ping(ctx context.Context) error { return s.db.db.PingContext(ctx) }

func (s databaseScanner) scan(ctx context.Context, visit func(row) error) (time.Time, error) {
	asOf := s.db.office.Clock()
	ctx, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel() // ends the query without reading the remaining rows
	tx, err := s.db.begin(ctx, s.item.format.Zone)
	if err != nil {
		return asOf, err
	}
	result, err := selectText(ctx, tx, s.item.format.Zone, s.query)
	if err != nil {
		return asOf, err
	}
	for i, name := range result.names {
		result.names[i] = strings.ToLower(name) // Oracle returns unquoted names in upper case
	}
	if !slices.Equal(slices.Sorted(slices.Values(result.names)), slices.Sorted(slices.Values(s.names))) {
		return asOf, fmt.Errorf("%w: the scan query returns the columns %q, want %q", ErrMapping, result.names, s.names)
	}
	values := make([]string, len(s.names))
	for line := 1; result.Next(); line++ {
		cells, err := result.cells()
		if err != nil {
			return asOf, err
		}
		for i, name := range s.names {
			values[i] = cells[slices.Index(result.names, name)]
		}
		if err := visit(row{line: line, values: values}); err != nil {
			return asOf, err
		}
	}
	if err := result.Err(); err != nil {
		return asOf, withoutValues(err)
	}
	return asOf, tx.Rollback()
}
