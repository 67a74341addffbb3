package source

import (
	"context"
	"errors"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// FetchTable returns the file with the permit's fields of the area's rows, and its manifest. Piece reads the file.
func (d *Department) FetchTable(
	ctx context.Context, permit policy.Permit, item exchange.CatalogueItem, area string,
) (exchange.Part, exchange.Manifest, error) {
	l := d.of(item.Item)
	switch {
	case !permit.Valid() || permit.Item() != item.Item || permit.Holder() != item.Holder || item.Table == nil:
		return exchange.Part{}, exchange.Manifest{}, ErrPermit
	case l == nil:
		return exchange.Part{}, exchange.Manifest{}, fmt.Errorf("%w: %s has no source", ErrMapping, item.Item)
	}
	a := l.items[item.Item]
	if a.table == nil || a.Version != item.Version || *a.Table != *item.Table {
		return exchange.Part{}, exchange.Manifest{}, ErrResting // a new version of the catalogue is being published
	}
	var want selection
	if item.Table.Area != "" {
		want.area = area
	}
	for _, v := range permit.Views() {
		if _, known := a.Field(v.Field); !known || v.Mode != exchange.Value {
			return exchange.Part{}, exchange.Manifest{}, ErrPermit
		}
		want.columns = append(want.columns, v.Field)
	}
	ctx, cancel := context.WithTimeout(ctx, l.within)
	defer cancel()
	file, err := a.table.fetch(ctx, want)
	if err == nil {
		err = a.checkAge(file.manifest.AsOf, l.office.Clock())
	}
	if err != nil {
		return exchange.Part{}, exchange.Manifest{}, fmt.Errorf("fetch %s: %w", item.Item, err)
	}
	return file.part, file.manifest, nil
}

// openTable returns the tableItem of an item that is a table, once the source's other items are open.
func openTable(system finder, item *mapping, o Office) (*tableItem, error) {
	var rows rowScanner
	var err error
	switch opener, hasTables := system.(tableOpener); {
	case item.documents != nil:
		err = errors.New("a table has no documents setting")
	case hasTables:
		rows, err = opener.openTable(item)
	default:
		err = errors.New("a table comes from an exported file or a database")
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrMapping, item.Item, err)
	}
	return newTableItem(item, o, rows), nil
}
