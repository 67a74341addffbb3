package itemdesk

import (
	"context"
	"regexp"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
)

// withdrawals takes items out of the catalogue. One signature is enough, because nobody gains any data by it.
type withdrawals struct{ desk *Desk }

// Breaks lists the rules, grants and matters that would stop working if an item were replaced by next, or withdrawn.
func (w withdrawals) Breaks(ctx context.Context, item exchange.Item, next ...exchange.CatalogueItem) (
	[]impact.Use, error) {
	uses, err := w.desk.Publisher.Matters().Uses(ctx, false)
	uses = slices.DeleteFunc(slices.Clone(uses), func(u impact.Use) bool { return u.Item != item })
	return impact.Breaks(uses, impact.Catalogue(w.desk.Member.Self, next)), err
}

// Withdraw takes an item off the ledger, and voids its changes that wait for a second signature.
func (w withdrawals) Withdraw(ctx context.Context, item exchange.Item, s signing.Signed) error {
	d := w.desk
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), applyTimeout)
	defer cancel()
	d.applying.Lock()
	defer d.applying.Unlock()
	if err := d.keep(item, s); err != nil {
		return err
	}
	if err := publish.WithdrawItem(ctx, d.Publisher, item, func() error { return w.markAsDraft(item) }); err != nil {
		return err
	}
	d.Host.Log.Info("item withdrawn in the console", "item", item, "administrator", s.Signer)
	return d.replaceUploads(ctx, func(u waitingUpload) bool { return u.Item == item }, offer.Withdrawn)
}

// markAsDraft keeps the item's entry in the catalogue's file, where its mapping and its rules still need it. A draft
// is not published.
func (w withdrawals) markAsDraft(item exchange.Item) error {
	path := w.desk.Host.Config.Catalogue
	file, err := fileedit.Edit(path, func(old []byte) ([]byte, error) {
		published, drafts, faults := governance.ReadCatalogue(path, w.desk.Member.Self)
		isItem := func(entry exchange.CatalogueItem) bool { return entry.Item == item }
		if i := slices.IndexFunc(published, isItem); i >= 0 {
			return itemdraft.PutDraft(old, published[i])
		}
		if faults == nil || slices.ContainsFunc(drafts, isItem) {
			return old, nil
		}
		// An unfinished edit has made the entry unreadable. It must be a draft once that is repaired.
		code := regexp.MustCompile(`"item"\s*:\s*"` + regexp.QuoteMeta(string(item)) + `"`)
		return code.ReplaceAll(old, []byte(`$0, "draft": true`)), nil
	})
	if err != nil {
		return err
	}
	return w.desk.write([]fileedit.File{file})
}
