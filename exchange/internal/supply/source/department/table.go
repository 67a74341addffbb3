package department

import (
	"context"
	"errors"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/bulk"
	"xinqiao/policy"
)

// FetchTable returns the file with the permit's fields of the area's rows, and its manifest. Piece reads the file.
func (d *Sources) FetchTable(
	ctx context.Context, permit policy.Permit, item exchange.CatalogueItem, area string,
) (exchange.Part, exchange.Manifest, error) {
	l := d.of(item.Item)
	switch {
	case !permit.Valid() || permit.Item() != item.Item || permit.Holder() != item.Holder || item.Table == nil:
		return exchange.Part{}, exchange.Manifest{}, source.ErrPermit
	case l == nil:
		return exchange.Part{}, exchange.Manifest{}, fmt.Errorf("%w: %s has no source", source.ErrMapping, item.Item)
	}
	a := l.items[item.Item]
	if a.table == nil || a.Version != item.Version || *a.Table != *item.Table {
		// a new version of the catalogue is being published
		return exchange.Part{}, exchange.Manifest{}, source.ErrCircuitOpen
	}
	var want bulk.Selection
	if item.Table.Area != "" {
		want.Area = area
	}
	for _, v := range permit.Views() {
		if _, known := a.Field(v.Field); !known || v.Mode != exchange.Value {
			return exchange.Part{}, exchange.Manifest{}, source.ErrPermit
		}
		want.Columns = append(want.Columns, v.Field)
	}
	ctx, cancel := context.WithTimeout(ctx, l.within)
	defer cancel()
	file, err := a.table.Fetch(ctx, want)
	if err == nil {
		err = a.CheckAge(file.Manifest.AsOf, l.office.Clock())
	}
	if err != nil {
		return exchange.Part{}, exchange.Manifest{}, fmt.Errorf("fetch %s: %w", item.Item, err)
	}
	return file.Part, file.Manifest, nil
}

// OpenTable returns the Table of an item that is a table, once the source's other items are open.
func openTable(system source.Finder, item *source.Mapping, o source.Office) (*bulk.Table, error) {
	var rows source.RowScanner
	var err error
	switch opener, hasTables := system.(source.TableOpener); {
	case item.Identification != nil:
		err = errors.New("a table has no documents setting")
	case hasTables:
		rows, err = opener.OpenTable(item)
	default:
		err = errors.New("a table comes from an exported file or a database")
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", source.ErrMapping, item.Item, err)
	}
	return bulk.NewTable(item, o, rows), nil
}
