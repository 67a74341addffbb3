package itemdesk

import (
	"cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/quality"
)

// itemSettings is the configuration of an export's or a database's source, without its other items.
type itemSettings struct {
	Item   exchange.Item     `yaml:"item"`
	Source string            `yaml:"source"`
	Config department.Config `yaml:"config"`
}

// settingsOf returns a copy of an item's settings in use.
func (d *Desk) settingsOf(item exchange.Item) (itemSettings, error) {
	for name, c := range d.Sources.Configs() {
		only, has := c.Only(item)
		if !has {
			continue
		}
		text, err := itemSettings{item, name, only}.encode()
		if err != nil {
			return itemSettings{}, err
		}
		return decodeSettings(text)
	}
	return itemSettings{}, offer.Refuse("changed", "")
}

func (s itemSettings) encode() ([]byte, error) { return fileedit.Encode(s) }

func decodeSettings(text []byte) (s itemSettings, err error) {
	err = fileedit.Decode(text, &s)
	return s, err
}

// options returns the item's options, which the caller may change.
func (s itemSettings) options() *source.Options {
	if tables := s.Config.Tables; tables != nil {
		t := tables.Items[s.Item]
		t.Options = cmp.Or(t.Options, &source.Options{})
		tables.Items[s.Item] = t
		return t.Options
	}
	q := s.Config.Database.Queries[s.Item]
	q.Options = cmp.Or(q.Options, &source.Options{})
	s.Config.Database.Queries[s.Item] = q
	return q.Options
}

// columns returns the data's columns by the names that the settings have for them, where those differ.
func (s itemSettings) columns() map[string]string {
	if s.Config.Database == nil {
		return nil
	}
	_, columns := itemdraft.ParseDrafted(s.Config.Database.Queries[s.Item])
	return columns
}

// define describes the settings for officers, with the columns' own titles.
func (s itemSettings) define(entry exchange.CatalogueItem) offer.Definition {
	columns := s.columns()
	titles := func(names ...string) (list []string) {
		for _, name := range names {
			list = append(list, cmp.Or(columns[name], name))
		}
		return list
	}
	o := s.options()
	d := offer.Definition{Entry: entry, DateOrder: string(o.DateOrder), Others: titles(o.NotSubjects...),
		Columns: map[exchange.Field]string{}, Codes: map[exchange.Field]string{}}
	subject := "subject_id"
	for _, f := range entry.Fields {
		d.Codes[f.Name] = itemdraft.DescribeCodes(o.Codes[f.Name])
		d.Columns[f.Name] = columns[string(f.Name)]
	}
	if s.Config.Tables != nil {
		t := s.Config.Tables.Items[s.Item]
		subject = t.Subject
		d.Columns = t.Fields
	}
	d.Subjects = append(titles(subject), titles(o.OtherSubjects...)...)
	for _, term := range append(o.Contract.Terms(), o.Shares()...) {
		for _, value := range term.Values { // so that a revision shows only the values that it moves
			one := quality.Term{Column: titles(term.Column)[0], Setting: term.Setting, Values: []string{value}}
			d.Contract = append(d.Contract, translate("", new(quality.Profile).Describe(one)))
		}
	}
	if db := s.Config.Database; db != nil {
		for _, declared := range itemdraft.DescribeReloads(db.Queries[s.Item]) {
			d.Contract = append(d.Contract, translate("", declared))
		}
	}
	return d
}
