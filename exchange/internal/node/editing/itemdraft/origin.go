package itemdraft

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"

	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/quality"
)

func pair(key string, value any) fileedit.Pair { return fileedit.Pair{Key: key, Value: value} }

// origin is an export, a database query or a service.
type origin interface {
	// format is the catalogue's name for this kind of data.
	format() string
	// location says where the item's mapping belongs in the configuration.
	location() location
	// mapping returns the keys that select the columns.
	mapping(d *draft) fileedit.Mapping
	// nameOf returns the name by which the mapping knows a column.
	nameOf(d *draft, c *column) string
	// files returns the files to create beside the drafts.
	files() []fileedit.File
	// check narrows a loaded source to the drafted item, and reads it.
	check(ctx context.Context, d *draft, c department.Config) (quality.Report, error)
}

// location is the path sources.SOURCE.KIND.LIST in the configuration.
type location struct {
	source, kind, list string
	settings           fileedit.Mapping // of a source that has to be created; otherwise nil
}

// insertMapping adds the item to the text of the node's configuration.
func (d *draft) insertMapping(config []byte) (_ []byte, err error) {
	item := append(fileedit.Mapping{pair("about", string(d.about()))}, d.origin.mapping(d)...)
	var coded fileedit.Mapping
	for _, f := range d.fields {
		var codes fileedit.Mapping
		for _, code := range slices.Sorted(maps.Keys(f.codes)) {
			codes = append(codes, pair(code, f.codes[code]))
		}
		if codes != nil {
			coded = append(coded, pair(string(f.Name), codes))
		}
	}
	if coded != nil {
		item = append(item, pair("codes", coded))
	}
	if names := d.otherNames(); names != nil {
		item = append(item, pair("other_names", names))
	}
	item = item.With("date_order", d.dateOrder)
	item = append(item, d.contract.yaml()...)
	at := d.origin.location()
	if old := d.oldLocation(); d.Replace && old.source != "" {
		path := []string{"sources", old.source, old.kind, old.list, string(d.Item)}
		if old.source == at.source {
			return fileedit.Set(config, path, item)
		} else if config, err = fileedit.Remove(config, path); err != nil {
			return nil, err
		}
	}
	if at.settings == nil {
		return fileedit.Insert(config, []string{"sources", at.source, at.kind, at.list, string(d.Item)}, item)
	}
	settings := slices.Concat(at.settings, fileedit.Mapping{pair(at.list,
		fileedit.Mapping{pair(string(d.Item), item)})})
	return fileedit.Insert(config, []string{"sources", at.source}, fileedit.Mapping{pair(at.kind, settings)})
}

func unusedSourceName(sources map[string]department.Config, base string) string {
	for name, n := base, 2; ; n++ {
		if _, taken := sources[name]; !taken {
			return name
		}
		name = fmt.Sprint(base, "-", n)
	}
}

func sameFile(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && os.SameFile(x, y)
}
