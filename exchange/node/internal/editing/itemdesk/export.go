package itemdesk

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/node/internal/editing/itemdraft"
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
	d.Sources.RecordLoads(ctx)
	last, err := d.Sources.DataTime(ctx, w.Replaces)
	if err != nil {
		return err
	}
	if w.AsOf.Before(last.Truncate(time.Minute)) && last.Before(d.Host.Clock()) {
		return offer.Refuse("older", last.In(exchange.Zone()).Format(time.DateTime))
	}
	base, err := d.baseOf(ctx, w.Replaces)
	if err != nil {
		return err
	}
	if err := w.rename(filepath.Base(path)); err != nil {
		return err
	} else if err := os.WriteFile(w.path+".sm3", []byte(w.Sum), 0o600); err != nil {
		return err
	}
	for _, item := range own.Items {
		for name, c := range cfg.Sources {
			if err == nil && paths[item.Item] == path && c.Tables != nil && c.Tables.Items[item.Item].File != "" {
				err = d.checkItem(ctx, w, *item.CatalogueItem, name, c)
			}
		}
	}
	w.final = new(d.change(w, *own.Items[i].CatalogueItem, func(ctx context.Context, s signing.Signed) error {
		return d.submitUpload(ctx, w, base, s)
	}))
	return err
}

func (d *Desk) checkItem(ctx context.Context, w *draft, item exchange.CatalogueItem, name string,
	c source.Config) error {
	cfg, t := d.Host.Config, c.Tables.Items[item.Item]
	c.Tables = &source.Tables{Dir: w.dir, Items: map[exchange.Item]source.Table{item.Item: t}}
	// With the keys, the upload is compared with the item's reference, so that the signers see any hold.
	office := source.Office{Items: []exchange.CatalogueItem{item}, Engine: d.Party.Engine, Clock: d.Host.Clock,
		Population: cfg.Population, IndexDir: cfg.Data,
		RowCounts: source.ReadRowCounts(cfg.Vault).WithKeys(d.Host.ID.Keys)}
	var trial source.Department
	if err := trial.Attach(name, c, office); err != nil {
		return err
	}
	_ = trial.Probe(ctx) // the report has its error
	reports := trial.Reports()
	err := trial.Close()
	if reports[0].Error != "" { // only text, so the table is read again for an error that can be translated
		columns := append(slices.Sorted(maps.Values(t.Fields)), t.Subject)
		return cmp.Or(itemdraft.CheckTable(w.path, t, columns), errors.New(reports[0].Error))
	}
	report := describe(reports[0], true)
	report.Title = lang.Text{ZH: item.Title, EN: item.TitleEN}
	w.Reports = append(w.Reports, report)
	return err
}
