package itemdesk

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/catalogue"
)

// Keywords returns the change that replaces the search words of a published item.
func (d *Desk) Keywords(ctx context.Context, item exchange.Item, typed string) (c offer.Change, err error) {
	path := d.Host.Config.Catalogue
	words := itemdraft.SplitKeywords(typed)
	file, err := fileedit.Edit(path, func(old []byte) ([]byte, error) {
		items, _, err := governance.ReadCatalogue(path, d.Member.Self)
		i := slices.IndexFunc(items, func(entry exchange.CatalogueItem) bool { return entry.Item == item })
		if err != nil || i < 0 {
			return nil, offer.Refuse("edited", "")
		}
		if slices.Equal(items[i].Keywords, words) {
			return nil, approval.ErrUnchanged
		}
		c.Entry = items[i]
		c.Entry.Version++
		c.Entry.Keywords = words
		return itemdraft.PutEntry(old, c.Entry)
	})
	if err != nil {
		return c, err
	}
	if len(catalogue.Check(c.Entry)) > 0 {
		return c, offer.Invalid("keywords")
	}
	c.Apply = func(ctx context.Context, s signing.Signed) error { return d.replaceEntry(ctx, c.Entry, file, s) }
	return c, d.checkRevisable(ctx, c.Entry)
}

func (d *Desk) replaceEntry(ctx context.Context, entry exchange.CatalogueItem, f fileedit.File,
	s signing.Signed) error {
	d.applying.Lock()
	defer d.applying.Unlock()
	if err := d.checkRevisable(ctx, entry); err != nil {
		return err
	}
	if err := d.keep(entry.Item, s); err != nil {
		return err
	}
	if err := d.write([]fileedit.File{f}); err != nil {
		return err
	}
	if _, err := d.Publisher.PublishCatalogue(ctx); err != nil {
		d.Host.Log.Warn("failed to publish a signed item", "item", entry.Item, "err", err)
		return webui.Refuse(exchange.Conflict, "", "items.keywords.unpublished")
	}
	return d.Host.ReplicateFiles()
}

// checkRevisable is checkUnedited, and also refuses an item under the sharing authority's objection, which a higher
// version would lift.
func (d *Desk) checkRevisable(ctx context.Context, entry exchange.CatalogueItem) error {
	if err := d.checkUnedited(ctx); err != nil {
		return err
	}
	listed, err := d.Member.Listed(ctx)
	for _, l := range listed {
		if l.Holder == d.Member.Self && l.Item == entry.Item && l.Objection != nil {
			return offer.Refuse("objected", "")
		}
	}
	return err
}
