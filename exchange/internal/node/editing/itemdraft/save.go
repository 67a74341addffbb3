package itemdraft

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/policy/catalogue"
)

// files returns the export, the catalogue and the configuration. For a new item, each refers only to those before it,
// so the node can start even after a crash between two of them.
func (d *draft) files() ([]fileedit.File, error) {
	config, configErr := fileedit.Edit(d.ConfigPath, d.insertMapping)
	entries, err := fileedit.Edit(d.Config.Catalogue,
		func(old []byte) ([]byte, error) { return PutEntry(old, d.entry) })
	return slices.Concat(d.origin.files(), []fileedit.File{entries, config}), errors.Join(configErr, err)
}

// save validates the drafts and writes them.
func (d *draft) save(ctx context.Context) (Result, error) {
	_, err := d.files() // before the slow part
	if err != nil {
		return Result{}, err
	}
	for _, e := range catalogue.Check(d.entry) {
		err = errors.Join(err, errors.New(e.Msg+": "+e.Hint))
	}
	var result Result
	if err == nil {
		result.Report, err = d.settleReading(ctx)
	}
	result.Subject = d.subject.title()
	result.NamesUnchecked = d.namesUnchecked()
	result.Entry = d.entry
	if d.Match {
		result.NameColumn = d.fields[0].column.title()
	}
	if result.Report.Duplicates > 0 && !d.Match {
		result.ProposedRows = d.proposeRows(d.countRepeats())
	}
	files, editErr := d.files()
	err = cmp.Or(d.aborted, err, editErr)
	id, path := d.ruleName()
	ruleFile := fileedit.File{Path: path}
	if err == nil && d.Replace {
		ruleFile, err = d.replaceRule(id, ruleFile)
	} else if err == nil {
		ruleFile.Content, err = d.ruleText(id)
	}
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return Result{}, exchange.Errorf("check the drafts (nothing was written): %w", err)
	}
	if files = append(files, ruleFile); d.Replace {
		files = slices.Insert(files, 0, d.diffFile(files))
		result.Diff = string(files[0].Content)
	}
	for _, c := range d.otherSubjects {
		result.OtherSubjects = append(result.OtherSubjects, c.title())
	}
	for _, f := range files {
		result.Files = append(result.Files, f.Path)
	}
	return result, fileedit.WriteAll(files, d.ConfigPath)
}

// checkSource loads the drafted configuration, and reads the item's data.
func (d *draft) checkSource(ctx context.Context) (quality.Report, error) {
	config, err := fileedit.Edit(d.ConfigPath, d.insertMapping)
	if err != nil {
		return quality.Report{}, err
	}
	cfg, err := host.ParseConfig(d.ConfigPath, config.Content)
	if err != nil {
		return quality.Report{}, err
	}
	drafted := cfg.Sources[d.origin.location().source]
	if p := d.published; p != nil {
		p.next = p.keepSettings(d, drafted)
		drafted = p.keepSettings(d, drafted) // another copy, because check changes it
	}
	return d.origin.check(ctx, d, drafted)
}

// scan reads all rows of a source that has only the drafted item.
func (d *draft) scan(ctx context.Context, c department.Config) (quality.Report, error) {
	cfg := d.Config
	cfg.Sources = map[string]department.Config{d.origin.location().source: c}
	progress := func(_ exchange.Item, rows int) { fmt.Fprintln(d.Progress, d.sprintf("%d rows read", rows)) }
	reports, err := maintain.CheckItems(ctx, cfg, []exchange.CatalogueItem{d.entry}, d.Clock, progress)
	if reports[0].Error != "" {
		err = errors.New(reports[0].Error)
	}
	return reports[0], err
}
