package itemdesk

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/node/internal/editing/fileedit"
	"xinqiao/exchange/node/internal/editing/itemdraft"
	"xinqiao/exchange/node/internal/maintain"
	"xinqiao/exchange/node/internal/sources"
	"xinqiao/exchange/source"
)

// checkExport reads an upload as each item would that is read from the file it replaces.
func (d *Desk) checkExport(ctx context.Context, w *draft) error {
	cfg := d.Host.Config
	cfg.Sources = d.Sources.Configs()
	paths := sources.ExportPaths(cfg)
	path := paths[w.Replaces]
	own, err := d.Overview(ctx, "", "")
	i := slices.IndexFunc(own.Items, func(item offer.Item) bool { return item.Item == w.Replaces })
	if err != nil || path == "" || i < 0 {
		return errors.Join(err, offer.Refuse("changed", ""))
	}
	// The hosts tell exports apart by their times, so a corrected one of the same minute has to be later too.
	if last := sources.LastExport(cfg, w.Replaces, d.Host.Clock()); w.AsOf.Before(last.Truncate(time.Minute)) {
		return offer.Refuse("older", last.In(exchange.Zone()).Format(time.DateTime))
	} else if !w.AsOf.After(last) {
		w.AsOf = last.Add(time.Millisecond)
	}
	hash := fileedit.File{Path: path + ".sm3", Content: []byte(w.Sum + "\n")}
	hash.Old, _ = os.ReadFile(hash.Path) // it is missing after a restore or a takeover
	if err := w.rename(filepath.Base(path)); err != nil {
		return err
	} else if err := os.WriteFile(w.path+".sm3", hash.Content, 0o600); err != nil {
		return err
	}
	for _, item := range own.Items {
		for name, c := range cfg.Sources {
			if err == nil && paths[item.Item] == path && c.Tables != nil && c.Tables.Items[item.Item].File != "" {
				err = d.checkItem(ctx, w, *item.CatalogueItem, name, c)
			}
		}
	}
	w.final = new(d.change(w, *own.Items[i].CatalogueItem, func(ctx context.Context) error {
		if !reflect.DeepEqual(cfg.Sources, d.Sources.Configs()) {
			return offer.Refuse("changed", "")
		}
		data := fileedit.File{Path: path, From: w.path, Sum: w.Sum, Modified: w.AsOf, Overwrite: true}
		if err := d.write([]fileedit.File{data, hash}); err != nil {
			return err
		}
		_, err := d.Sources.Probe(ctx)
		return errors.Join(err, d.Host.ReplicateFiles())
	}))
	return err
}

func (d *Desk) checkItem(ctx context.Context, w *draft, item exchange.CatalogueItem, name string,
	c source.Config) error {
	cfg, t := d.Host.Config, c.Tables.Items[item.Item]
	c.Tables = &source.Tables{Dir: w.dir, Items: map[exchange.Item]source.Table{item.Item: t}}
	cfg.Sources = map[string]source.Config{name: c}
	reports, err := maintain.CheckItems(ctx, cfg, []exchange.CatalogueItem{item}, nil)
	if reports[0].Error != "" { // only text, so the table is read again for an error that can be translated
		columns := append(slices.Sorted(maps.Values(t.Fields)), t.Subject)
		return cmp.Or(itemdraft.CheckTable(w.path, t, columns), errors.New(reports[0].Error))
	}
	report := describe(reports[0], true)
	report.Title = lang.Text{ZH: item.Title, EN: item.TitleEN}
	w.Reports = append(w.Reports, report)
	return err
}
