// Package glossary gives the published names of departments, items, fields, purposes and matters.
package glossary

import (
	"cmp"
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// Names holds the names of one kind of identifier.
type Names map[string]lang.Text

// Of returns a name, with the identifier in place of a missing one.
func (n Names) Of(id string) lang.Text {
	t := n[id]
	return lang.Text{ZH: cmp.Or(t.ZH, id), EN: cmp.Or(t.EN, t.ZH, id)}
}

// A Glossary has the names in force at one time.
type Glossary struct {
	Items                          map[exchange.Dept]Names // by holder
	Departments, Purposes, Matters Names
	fields                         map[itemName]Names
}

type itemName struct {
	holder exchange.Dept
	item   exchange.Item
}

// Fields returns the names of an item's fields.
func (g Glossary) Fields(holder exchange.Dept, item exchange.Item) Names {
	return g.fields[itemName{holder, item}]
}

// Read returns the names in the catalogues and the baseline.
func Read(ctx context.Context, p *party.Party) (Glossary, error) {
	g := Glossary{Items: map[exchange.Dept]Names{}, fields: map[itemName]Names{}}
	items, err := p.Listed(ctx) // an item that is no longer in force keeps its name
	if err != nil {
		return g, err
	}
	former, err := formerItems(ctx, p)
	if err != nil {
		return g, err
	}
	for _, c := range append(items, former...) {
		if g.Items[c.Holder] == nil {
			g.Items[c.Holder] = Names{}
		}
		g.Items[c.Holder][string(c.Item)] = lang.Text{ZH: c.Title, EN: c.TitleEN}
		fields := Names{}
		for _, f := range c.Fields {
			fields[string(f.Name)] = lang.Text{ZH: f.Label(), EN: f.LabelEN()}
		}
		g.fields[itemName{c.Holder, c.Item}] = fields
	}
	words, err := p.Words(ctx)
	g.Departments, g.Purposes, g.Matters = termNames(words.Depts), termNames(words.Purposes), termNames(words.Matters)
	return g, err
}

// formerItems lists the items of withdrawn members. Members compare the names in an access list with each other, so
// these wait for a feature.
func formerItems(ctx context.Context, p *party.Party) (items []grounds.Listed, err error) {
	if !p.Ledger.Enabled(ledger.FeatureSuccessions) {
		return nil, nil
	}
	err = p.Ledger.Read(ctx, func(v *ledger.View) error {
		items = nil
		for _, m := range v.All(ledger.FactMember) {
			if !m.Active {
				items = append(items, p.Reader.Holdings(v, exchange.Dept(m.Key)).Items...)
			}
		}
		return nil
	})
	return items, err
}

func termNames(terms []policy.Term) Names {
	names := Names{}
	for _, t := range terms {
		names[t.Code] = lang.Text{ZH: t.ZH, EN: t.EN}
	}
	return names
}
