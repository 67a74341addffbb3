package sharing

import (
	"cmp"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/console/internal/web"
)

type heldItem struct {
	holder exchange.Dept
	item   exchange.Item
}

// An itemIndex finds the catalogue's items. Two holders may use one code.
type itemIndex map[heldItem]*exchange.CatalogueItem

func (c *pages) itemIndex(r *web.Request) (itemIndex, error) {
	if c.Catalogue == nil {
		return nil, nil
	}
	items, err := c.Catalogue.Catalogue(r.Context())
	return indexItems(items), err
}

func indexItems(items []exchange.CatalogueItem) itemIndex {
	index := make(itemIndex, len(items))
	for i := range items {
		index[heldItem{items[i].Holder, items[i].Item}] = &items[i]
	}
	return index
}

// get returns an item. One that is no longer listed has only its code.
func (x itemIndex) get(holder exchange.Dept, item exchange.Item) *exchange.CatalogueItem {
	if found := x[heldItem{holder, item}]; found != nil {
		return found
	}
	return &exchange.CatalogueItem{Holder: holder, Item: item}
}

// itemTitle names an item.
func itemTitle(r *web.Request, item *exchange.CatalogueItem) string {
	return cmp.Or(r.Either(item.Title, item.TitleEN), string(item.Item))
}

// fieldTitle names a field.
func fieldTitle(r *web.Request, item *exchange.CatalogueItem, name exchange.Field) string {
	field, _ := item.Field(name)
	return cmp.Or(r.Either(field.Label(), field.LabelEN()), string(name))
}

// modeTitle says what a view discloses of its field.
func modeTitle(r *web.Request, item *exchange.CatalogueItem, v exchange.View) string {
	if zh, en, ok := item.DescribeTotal(v); ok {
		return r.Either(zh, en)
	}
	signs := strings.NewReplacer(">=", "≥ ", "<=", "≤ ", ">", "> ", "<", "< ")
	if at := strings.IndexAny(v.Predicate, "<>"); at > 0 {
		switch v.Predicate[:at] {
		case "age":
			return r.T("catalogue.predicate.age", signs.Replace(v.Predicate[at:]))
		case string(v.Field):
			return r.T("catalogue.predicate.value", signs.Replace(v.Predicate[at:]))
		}
	}
	return strings.TrimSpace(r.T("mode."+v.Mode.String()) + " " + v.Predicate)
}
