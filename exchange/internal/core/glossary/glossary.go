// Package glossary gives the published names of departments, items, fields, purposes and matters.
package glossary

import (
	"cmp"
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/rule"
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
	Departments, Purposes, Matters Names

	items map[exchange.Dept][]decision.Listed // in order; a city has too many to copy for each page
}

// item returns an item, even one that is no longer in force, or the zero item.
func (g Glossary) item(holder exchange.Dept, name exchange.Item) exchange.CatalogueItem {
	at, found := slices.BinarySearchFunc(g.items[holder], name,
		func(l decision.Listed, name exchange.Item) int { return cmp.Compare(l.Item, name) })
	if !found {
		return exchange.CatalogueItem{}
	}
	return *g.items[holder][at].CatalogueItem
}

// Item returns Names that have only the title of one item.
func (g Glossary) Item(holder exchange.Dept, item exchange.Item) Names {
	c := g.item(holder, item)
	return Names{string(item): {ZH: c.Title, EN: c.TitleEN}}
}

// Title returns an item's title, with its identifier in place of a missing one.
func (g Glossary) Title(holder exchange.Dept, item exchange.Item) lang.Text {
	return g.Item(holder, item).Of(string(item))
}

// Fields returns the names of an item's fields.
func (g Glossary) Fields(holder exchange.Dept, item exchange.Item) Names {
	fields := Names{}
	for _, f := range g.item(holder, item).Fields {
		fields[string(f.Name)] = lang.Text{ZH: f.Label(), EN: f.LabelEN()}
	}
	return fields
}

// Read returns the names in the catalogues and the baseline.
func Read(ctx context.Context, p *local.Member) (g Glossary, err error) {
	var vocabulary rule.Vocabulary
	err = p.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		g.items = map[exchange.Dept][]decision.Listed{}
		for _, m := range v.All(ledger.FactMember) {
			if m.In(v.Now()) || !m.Active {
				dept := exchange.Dept(m.Key)
				g.items[dept] = p.Reader.Holdings(v, dept).Items
			}
		}
		vocabulary, _, err = p.Vocabulary(v)
		return err
	})
	g.Departments, g.Purposes, g.Matters = termNames(vocabulary.Depts), termNames(vocabulary.Purposes),
		termNames(vocabulary.Matters)
	return g, err
}

func termNames(terms []policy.Term) Names {
	names := make(Names, len(terms))
	for _, t := range terms {
		names[t.Code] = lang.Text{ZH: t.ZH, EN: t.EN}
	}
	return names
}
