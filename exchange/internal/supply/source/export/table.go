package export

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/quality"
)

// tableScanner reads an exported file.
type tableScanner struct {
	export *itemFile // for its path and hash file; nothing is loaded into it
}

var _ source.FileScanner = tableScanner{}

// OpenTable implements source.TableOpener.
func (d Directory) OpenTable(item *source.Mapping) (source.RowScanner, error) {
	config := d.config.Items[item.Item]
	if config.Subject != "" {
		return nil, errors.New("a table has no subject: the catalogue names the fields with the area and the person")
	}
	if err := config.check(item); err != nil {
		return nil, err
	}
	path := filepath.Join(d.config.Dir, config.File)
	return tableScanner{&itemFile{Table: config, item: item, office: d.office, path: path}}, nil
}

// Columns implements source.RowScanner.
func (s tableScanner) Columns() []string { return s.export.item.Contract.FieldColumns }

// Version implements source.RowScanner.
func (s tableScanner) Version() (string, error) {
	v, _, err := s.export.readHash()
	return v.String(), err
}

// Ping implements source.RowScanner.
func (s tableScanner) Ping(context.Context) error {
	if _, _, err := s.export.readHash(); err != nil {
		return err
	}
	_, err := os.Stat(s.export.path)
	return err
}

// Scan implements source.RowScanner.
func (s tableScanner) Scan(ctx context.Context, visit func(source.Row) error) (source.LoadState, error) {
	x := s.export
	v, _, err := x.readHash()
	if err != nil {
		return source.LoadState{}, err
	}
	file, modified, done, err := x.openVerified(ctx, v.hash)
	if err != nil {
		return source.LoadState{}, err
	}
	defer func() { _ = done() }() // it was only read
	rows := fileReader{itemFile: x, file: file}
	err = rows.each(visit)
	if err == nil {
		err = rows.eachUndeclared(func(sheet string, _ source.Row) error { return undeclaredSheet(sheet) })
	}
	if err != nil {
		return source.LoadState{}, x.errorf("%w", err)
	}
	rows.state.AsOf = source.EarlierTime(modified, rows.state.Stated)
	rows.state.File = x.comparison(v.hash, modified)
	return rows.state, nil
}

// Current implements source.FileScanner.
func (s tableScanner) Current() (source.Load, error) {
	v, _, err := s.export.readHash()
	return v.describe(quality.Report{}, time.Time{}), err
}
