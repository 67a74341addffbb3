package itemdraft

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/rogpeppe/go-internal/diff"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/policy/rule"
)

// findOld finds the entry to replace. Its description need not be given again, but its declarations must.
func (d *draft) findOld() error {
	i := slices.IndexFunc(d.Book.Vocabulary.Items, func(c exchange.CatalogueItem) bool { return c.Item == d.Item })
	switch {
	case i < 0 && !d.Replace:
		return nil
	case i < 0:
		return exchange.Errorf("%s is not in %s: leave out --replace", d.Item, d.Config.Catalogue)
	case !d.Replace:
		return exchange.Errorf("%s is already in %s: add --replace, or choose another name", d.Item, d.Config.Catalogue)
	}
	if d.old = d.Book.Vocabulary.Items[i]; d.old.Table != nil || d.old.Denial != nil {
		return exchange.Errorf("%s is a delivered table or is not shared: edit it in %s", d.Item, d.Config.Catalogue)
	}
	if d.Match && !d.old.IsMatch() { // its grants were given for single lookups
		return exchange.Errorf("%s is looked up by subject: add the match under another name", d.Item)
	}
	d.Match = d.old.IsMatch()
	d.assume("title", d.old.Title)
	d.assume("class", d.old.Class)
	d.assume("updated", d.old.Updated)
	d.assume("grade", d.old.Grade)
	return nil
}

// oldLocation returns where the item is mapped now, or the zero value.
func (r Request) oldLocation() location {
	for name, c := range r.Config.Sources {
		switch {
		case c.Tables != nil && c.Tables.Items[r.Item].About != "":
			return location{source: name, kind: "tables", list: "items"}
		case c.Database != nil && c.Database.Queries[r.Item].About != "":
			return location{source: name, kind: "database", list: "queries"}
		case c.Service != nil && c.Service.Items[r.Item].About != "":
			return location{source: name, kind: "service", list: "items"}
		}
	}
	return location{}
}

// keepOldContract carries over a replaced item's units, and the terms that still have their column.
func (d *draft) keepOldContract() {
	for _, f := range d.fields {
		if old, _ := d.old.Field(f.Name); f.Type == "number" && f.Title == old.Title {
			f.Unit = old.Unit
		}
	}
	title := func(name string) string { return d.titleOf(d.columnNamed(name), name) }
	for _, t := range d.oldOptions().Contract.Settled(title).Terms() {
		isSheets := t.Setting == quality.SetSheets || t.Setting == quality.SetIgnoredSheets
		applies := t.Column == "" && d.File != "" && !isSheets || d.columnNamed(t.Column) != nil ||
			reading.IsPseudoColumn(t.Column) && d.File != ""
		if applies {
			d.contract = append(d.contract, t)
		}
	}
	d.contract = append(d.contract, d.oldOptions().Shares()...)
}

func (d *draft) keepOldSheets() {
	for _, t := range d.oldOptions().Contract.Terms() {
		if t.Setting == quality.SetSheets && d.Sheet != "" || t.Setting == quality.SetIgnoredSheets && d.File != "" {
			d.contract = append(d.contract, t)
		}
	}
}

func (d *draft) oldOptions() *source.Options {
	var options *source.Options
	switch c := d.Config.Sources[d.oldLocation().source]; {
	case c.Tables != nil:
		options = c.Tables.Items[d.Item].Options
	case c.Database != nil:
		options = c.Database.Queries[d.Item].Options
	case c.Service != nil:
		options = c.Service.Items[d.Item].Options
	}
	return cmp.Or(options, &source.Options{})
}

// titleOf returns the title of a column, or the name by which a contract knows it if it is nil.
func (d *draft) titleOf(c *column, name string) string {
	if c == nil {
		return name
	}
	return cmp.Or(d.fieldOf(c).Title, c.title())
}

// replaceRule puts the drafted rule in the place of the item's only rule, or of the one that was drafted first. The
// other rules stay, and must fit the new entry.
func (d *draft) replaceRule(id string, f fileedit.File) (fileedit.File, error) {
	texts, restrictions, err := governance.ReadRules(d.Config.Rules)
	if err != nil {
		return f, err
	}
	ids := map[string]string{}
	for name, text := range texts {
		if r, err := rule.ParseRule(name, text, d.Book.Vocabulary); err == nil && r.Item == d.Item {
			ids[name] = r.ID
		}
	}
	for name, old := range ids {
		if len(ids) == 1 || old == d.slug()+"-01" {
			f = fileedit.File{Path: filepath.Join(d.Config.Rules, name), Old: texts[name]}
			id = old
		}
	}
	if f.Content, err = d.ruleText(id); err != nil {
		return f, err
	}
	texts[filepath.Base(f.Path)] = f.Content
	book := governance.RuleBook{Vocabulary: d.Book.Vocabulary, Baseline: d.Book.Baseline}
	book.Vocabulary.Items = append(slices.DeleteFunc(slices.Clone(book.Vocabulary.Items),
		func(c exchange.CatalogueItem) bool { return c.Item == d.Item }), d.entry)
	return f, book.Parse(d.Config.Department, texts, restrictions)
}

// diffFile records every line that the files lose or gain.
func (d *draft) diffFile(files []fileedit.File) (record fileedit.File) {
	name := fmt.Sprintf("%s-v%d-%s.diff", d.slug(), d.entry.Version, d.Clock().Format("20060102-150405"))
	record.Path = filepath.Join(filepath.Dir(d.ConfigPath), "replaced", name)
	for _, f := range files {
		if f.Old != nil {
			record.Content = append(record.Content, diff.Diff(f.Path, f.Old, f.Path, f.Content)...)
		}
	}
	return record
}
