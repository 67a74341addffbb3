package source

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"
)

// exportScanner reads an exported file.
type exportScanner struct {
	export *export // for its path and hash file; nothing is loaded into it
}

var _ fileScanner = exportScanner{}

// openTable implements tableOpener.
func (d directory) openTable(item *mapping) (rowScanner, error) {
	config := d.config.Items[item.Item]
	if config.Subject != "" {
		return nil, errors.New("a table has no subject: the catalogue names the fields with the area and the person")
	}
	if err := config.check(item); err != nil {
		return nil, err
	}
	path := filepath.Join(d.config.Dir, config.File)
	return exportScanner{&export{Table: config, item: item, office: d.office, path: path}}, nil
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
	rows.state.file = x.comparison(v.hash, modified)
	return rows.state, nil
}

func (s exportScanner) current() (Load, error) {
	v, _, err := s.export.readHash()
	return v.describe(Report{}, time.Time{}), err
}
