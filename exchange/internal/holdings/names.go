package holdings

import (
	"cmp"
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// names holds the published names of one kind of identifier.
type names map[string]lang.Text

// of returns a name, with the identifier in place of a missing one.
func (n names) of(id string) lang.Text {
	t := n[id]
	return lang.Text{ZH: cmp.Or(t.ZH, id), EN: cmp.Or(t.EN, t.ZH, id)}
}

type glossary struct {
	items             map[exchange.Dept]names // by holder
	purposes, matters names
}

func (s *Service) glossary(ctx context.Context) (glossary, error) {
	g := glossary{items: map[exchange.Dept]names{}, purposes: names{}, matters: names{}}
	items, err := s.cfg.Party.Catalogue(ctx)
	if err != nil {
		return g, err
	}
	for _, c := range items {
		if g.items[c.Holder] == nil {
			g.items[c.Holder] = names{}
		}
		g.items[c.Holder][string(c.Item)] = lang.Text{ZH: c.Title, EN: c.TitleEN}
	}
	words, err := s.cfg.Party.Words(ctx)
	if err != nil {
		return g, err
	}
	for _, t := range words.Purposes {
		g.purposes[t.Code] = lang.Text{ZH: t.ZH, EN: t.EN}
	}
	for _, t := range words.Matters {
		g.matters[t.Code] = lang.Text{ZH: t.ZH, EN: t.EN}
	}
	return g, nil
}
