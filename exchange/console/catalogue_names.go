package console

import (
	"cmp"
	"net/http"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

type heldItem struct {
	holder exchange.Dept
	item   exchange.Item
}

// An itemIndex finds the catalogue's items. Two holders may use one code.
type itemIndex map[heldItem]*exchange.CatalogueItem

func (c *console) itemIndex(r *http.Request) (itemIndex, error) {
	if c.cfg.Catalogue == nil {
		return nil, nil
	}
	items, err := c.cfg.Catalogue.Catalogue(r.Context())
	index := make(itemIndex, len(items))
	for i := range items {
		index[heldItem{items[i].Holder, items[i].Item}] = &items[i]
	}
	return index, err
}

// get returns an item. One that is no longer listed has only its code.
func (x itemIndex) get(holder exchange.Dept, item exchange.Item) *exchange.CatalogueItem {
	if found := x[heldItem{holder, item}]; found != nil {
		return found
	}
	return &exchange.CatalogueItem{Holder: holder, Item: item}
}

// ItemTitle names an item.
func (f frame) ItemTitle(item *exchange.CatalogueItem) string {
	return cmp.Or(lang.Text{ZH: item.Title, EN: item.TitleEN}.In(f.Lang), string(item.Item))
}

// FieldTitle names a field.
func (f frame) FieldTitle(item *exchange.CatalogueItem, name exchange.Field) string {
	field, _ := item.Field(name)
	return cmp.Or(lang.Text{ZH: field.Title, EN: field.TitleEN}.In(f.Lang), string(name))
}

// ModeTitle says what a view discloses of its field.
func (f frame) ModeTitle(item *exchange.CatalogueItem, v exchange.View) string {
	if zh, en, ok := item.DescribeTotal(v); ok {
		return lang.Text{ZH: zh, EN: en}.In(f.Lang)
	}
	signs := strings.NewReplacer(">=", "≥ ", "<=", "≤ ", ">", "> ", "<", "< ")
	if at := strings.IndexAny(v.Predicate, "<>"); at > 0 {
		switch v.Predicate[:at] {
		case "age":
			return f.T("catalogue.predicate.age", signs.Replace(v.Predicate[at:]))
		case string(v.Field):
			return f.T("catalogue.predicate.value", signs.Replace(v.Predicate[at:]))
		}
	}
	return strings.TrimSpace(f.T("mode."+v.Mode.String()) + " " + v.Predicate)
}
