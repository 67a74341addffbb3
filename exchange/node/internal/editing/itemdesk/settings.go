package itemdesk

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/source"
)

// itemSettings is the configuration of an export's or a database's source, without its other items.
type itemSettings struct {
	Item   exchange.Item `yaml:"item"`
	Source string        `yaml:"source"`
	Config source.Config `yaml:"config"`
}

// settingsOf returns a copy of an item's settings in use.
func (d *Desk) settingsOf(item exchange.Item) (itemSettings, error) {
	for name, c := range d.Sources.Configs() {
		switch {
		case c.Tables != nil && c.Tables.Items[item].About != "":
			c.Tables = new(*c.Tables)
			c.Tables.Items = map[exchange.Item]source.Table{item: c.Tables.Items[item]}
		case c.Database != nil && c.Database.Queries[item].About != "":
			c.Database = new(*c.Database)
			c.Database.Queries = map[exchange.Item]source.Query{item: c.Database.Queries[item]}
		default:
			continue
		}
		text, err := itemSettings{item, name, c}.encode()
		if err != nil {
			return itemSettings{}, err
		}
		return decodeSettings(text)
	}
	return itemSettings{}, offer.Refuse("changed", "")
}

func (s itemSettings) encode() ([]byte, error) { return yaml.MarshalWithOptions(s, yaml.JSON()) }

func decodeSettings(text []byte) (s itemSettings, err error) {
	err = yaml.Unmarshal(text, &s)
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

// define describes the settings for officers. profile, which may be nil, has the labels of the columns.
func (s itemSettings) define(entry exchange.CatalogueItem, profile *source.Profile) offer.Definition {
	profile = cmp.Or(profile, &source.Profile{})
	o := s.options()
	d := offer.Definition{Entry: entry, DateOrder: string(o.DateOrder), Codes: map[exchange.Field]string{}}
	if s.Config.Tables != nil {
		t := s.Config.Tables.Items[s.Item]
		d.Subjects = []string{t.Subject}
		d.Columns = t.Fields
	}
	for _, name := range o.OtherSubjects {
		d.Subjects = append(d.Subjects, profile.Label(name))
	}
	for _, name := range o.NotSubjects {
		d.Others = append(d.Others, profile.Label(name))
	}
	for field, codes := range o.Codes {
		var pairs []string
		for _, code := range slices.Sorted(maps.Keys(codes)) {
			pairs = append(pairs, fmt.Sprint(code, "=", codes[code]))
		}
		d.Codes[field] = strings.Join(pairs, ",")
	}
	for _, term := range o.Contract.Terms() {
		d.Contract = append(d.Contract, translate("", profile.Describe(term)))
	}
	return d
}
