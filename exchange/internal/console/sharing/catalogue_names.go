package sharing

import (
	"cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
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
