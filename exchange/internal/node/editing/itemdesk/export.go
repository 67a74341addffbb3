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
	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/lang"
)

// checkExport prepares an upload that replaces an export for its first signature.
func (d *Desk) checkExport(ctx context.Context, w *draft) error {
	path := d.exportPaths()[w.Replaces]
	entry, err := d.publishedEntry(ctx, w.Replaces)
	if err != nil || path == "" {
		return cmp.Or(err, offer.Refuse("changed", ""))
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
	// Without keys, only the number of rows is compared with the data in force. See uploadAudit for the rest.
	w.Reports, err = d.readUpload(ctx, w, source.ReadRowCounts(d.Host.Config.Vault))
	w.final = new(d.change(w, entry, func(ctx context.Context, s signing.Signed) error {
		return d.submitUpload(ctx, w, base, s)
	}))
	return err
}

// publishedEntry refuses an item that is not on the ledger.
func (d *Desk) publishedEntry(ctx context.Context, item exchange.Item) (exchange.CatalogueItem, error) {
	listed, err := d.Member.Listed(ctx)
	for _, l := range listed {
		if l.Holder == d.Member.Self && l.Item == item {
			return *l.CatalogueItem, nil
		}
	}
	return exchange.CatalogueItem{}, cmp.Or(err, offer.Refuse("changed", ""))
}

// entriesOfExport returns the published items that are read from an item's export.
func (d *Desk) entriesOfExport(ctx context.Context, item exchange.Item) (entries []exchange.CatalogueItem, err error) {
	items := d.sameFile(item)
	listed, err := d.Member.Listed(ctx)
	for _, l := range listed {
		if l.Holder == d.Member.Self && slices.Contains(items, l.Item) {
			entries = append(entries, *l.CatalogueItem)
		}
	}
	if entries == nil {
		return nil, cmp.Or(err, offer.Refuse("changed", ""))
	}
	return entries, err
}

// readUpload reads an upload as each item would that is read from the file it replaces.
func (d *Desk) readUpload(ctx context.Context, w *draft, counts *source.RowCounts) (reports []offer.Report, err error) {
	entries, err := d.entriesOfExport(ctx, w.Replaces)
	for _, entry := range entries {
		settings, err := d.settingsOf(entry.Item)
		if err != nil {
			return nil, err
		}
		settings.Config.Tables.Dir = w.dir
		report, err := d.try(ctx, entry, settings, counts)
		if err != nil {
			return nil, err
		}
		shown := describe(report, true)
		shown.Title = lang.Text{ZH: entry.Title, EN: entry.TitleEN}
		reports = append(reports, shown)
	}
	return reports, err
}

// try reads an item's data with settings that are not in use.
func (d *Desk) try(ctx context.Context, entry exchange.CatalogueItem, s itemSettings, counts *source.RowCounts) (
	quality.Report, error) {
	office := source.Office{Items: []exchange.CatalogueItem{entry}, Engine: d.Member.Engine, Clock: d.Host.Clock,
		Population: d.Host.Config.Population, IndexDir: d.Host.Config.Data, RowCounts: counts}
	var trial department.Sources
	if err := cmp.Or(d.Sources.CheckLogin(ctx, s.Source), trial.Attach(s.Source, s.Config, office)); err != nil {
		return quality.Report{}, errors.Join(err, trial.Close())
	}
	_ = trial.Probe(ctx) // the report has its error
	report := trial.Reports()[0]
	if err := trial.Close(); report.Error == "" {
		return report, err
	}
	if tables := s.Config.Tables; tables != nil { // the error is only text; reading again gives one to translate
		t := tables.Items[entry.Item]
		columns := append(slices.Sorted(maps.Values(t.Fields)), t.Subject)
		if err := itemdraft.CheckTable(filepath.Join(tables.Dir, t.File), t, columns); err != nil {
			return report, err
		}
	}
	return report, errors.New(report.Error)
}
