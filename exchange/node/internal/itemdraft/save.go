package itemdraft

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/node/internal/fileedit"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/node/internal/maintain"
	"xinqiao/exchange/source"
	"xinqiao/policy/rule"
)

// save validates the drafts and writes them.
func (d *draft) save(ctx context.Context) (Result, error) {
	config, configErr := fileedit.Edit(d.ConfigPath, d.insertMapping)
	catalogue, err := fileedit.Edit(d.Config.Catalogue, func(old []byte) ([]byte, error) { return appendEntry(old, d.entry) })
	if err := errors.Join(configErr, err); err != nil {
		return Result{}, err
	}
	id, path := d.ruleName()
	ruleFile := fileedit.File{Path: path, Content: d.ruleText(id)}
	report, err := d.checkSource(ctx, config.Content, catalogue.Content)
	if err == nil {
		words := d.Book.Words
		words.Items = []exchange.CatalogueItem{d.entry}
		_, err = rule.ParseRule(filepath.Base(path), ruleFile.Content, words)
	}
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return Result{}, fmt.Errorf("check the drafts (nothing was written): %w", err)
	}
	// Each file refers only to those before it, so the node can start even after a crash between two of them.
	files := slices.Concat(d.origin.files(), []fileedit.File{catalogue, config, ruleFile})
	result := Result{Entry: d.entry, Subject: d.subject.title(), Report: report}
	for _, c := range d.otherSubjects {
		result.OtherSubjects = append(result.OtherSubjects, c.title())
	}
	for _, f := range files {
		result.Files = append(result.Files, f.Path)
	}
	return result, fileedit.WriteAll(files, d.ConfigPath)
}

// checkSource loads the drafted configuration and catalogue from a scratch directory, and reads the item's data.
func (d *draft) checkSource(ctx context.Context, config, catalogue []byte) (source.Report, error) {
	var none source.Report
	// Not in the system's temporary directory: it will hold personal data.
	dir, err := os.MkdirTemp(filepath.Dir(d.ConfigPath), ".item-add-")
	if err != nil {
		return none, err
	}
	defer os.RemoveAll(dir)
	configPath, cataloguePath := filepath.Join(dir, "node.yaml"), filepath.Join(dir, "catalogue.json")
	err = errors.Join(os.WriteFile(configPath, config, 0o600), os.WriteFile(cataloguePath, catalogue, 0o600))
	if err != nil {
		return none, err
	}
	cfg, err := host.Load(configPath)
	if err != nil {
		return none, err
	}
	name := d.origin.location().source
	cfg.Catalogue, cfg.Sources = cataloguePath, map[string]source.Config{name: cfg.Sources[name]}
	cfg.Data = d.Config.Data // for the index of a large export
	if err := d.origin.stage(cfg.Sources[name], dir); err != nil {
		return none, err
	}
	reports, err := maintain.CheckSources(ctx, cfg, func(_ exchange.Item, rows int) {
		fmt.Fprintf(d.Progress, "%d rows read\n", rows)
	})
	if err != nil {
		return none, err
	}
	if reports[0].Error != "" {
		return none, errors.New(reports[0].Error)
	}
	return reports[0], nil
}
