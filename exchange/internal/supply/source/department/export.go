package department

import (
	"context"
	"errors"
	"maps"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/export"
)

// Exports returns the items that are read from exported files.
func (d *Sources) Exports() (items []exchange.Item) {
	for _, l := range d.live {
		if _, isExport := l.system.(export.Directory); isExport {
			items = slices.AppendSeq(items, maps.Keys(l.items))
		}
	}
	return items
}

// IndexedExports returns those of Exports whose indexes are worth caching: no table has one, and nobody requests a
// retired item.
func (d *Sources) IndexedExports() []exchange.Item {
	return slices.DeleteFunc(d.Exports(), func(item exchange.Item) bool {
		a := d.of(item).items[item]
		return a.table != nil || a.retired.Load()
	})
}

// CompareExport reads an item's export and the file at path, which has that hash, by the item's mapping. Its memory
// does not grow with the files.
func (d *Sources) CompareExport(ctx context.Context, item exchange.Item, path string, hash gm.Digest) (
	export.Difference, error) {
	if l := d.of(item); l != nil && l.items[item].table == nil {
		if dir, isExport := l.system.(export.Directory); isExport {
			return dir.Compare(ctx, item, path, hash)
		}
	}
	return export.Difference{}, errors.New("the item is not an export with a row for each subject")
}
