package publish

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/sources"
)

// WithdrawItem takes one item out of the catalogue on the ledger. Unlike PublishCatalogue it publishes nobody's edits,
// and does not depend on any source. editFile must keep the catalogue's file from publishing the item again.
func WithdrawItem(ctx context.Context, p *Publisher, item exchange.Item, editFile func() error) error {
	p.catalogues.Lock()
	defer p.catalogues.Unlock()
	if !p.published.Load() {
		return errors.New("the node is still publishing its initial facts; retry shortly")
	}
	ctx, cancel := context.WithTimeout(ctx, admin.Timeout)
	defer cancel()
	if err := p.cluster.SyncWithLeader(ctx); err != nil {
		return err
	}
	parts, err := p.catalogueParts(ctx)
	if err != nil {
		return err
	}
	if _, err := p.Withdrawals.update(ctx, ""); err != nil { // the entry that has offered the item may be archived
		return err
	}
	if err := editFile(); err != nil {
		return err
	}
	if err := p.host.ReplicateFiles(); err != nil {
		return err
	}
	withdrawn := func(c exchange.CatalogueItem) bool { return c.Item == item }
	remaining := slices.DeleteFunc(slices.Concat(parts...), withdrawn)
	if err := p.publishItems(ctx, remaining); err != nil {
		return err
	}
	if path := p.exports[item]; path != "" {
		p.deleteUnreadCopies(ctx, sources.Exports{item: path}, remaining)
	}
	return nil
}

// deleteUnreadCopies only logs a failure, because the publication has succeeded.
func (p *Publisher) deleteUnreadCopies(ctx context.Context, former sources.Exports,
	published []exchange.CatalogueItem) {
	if err := p.sources.DeleteUnreadCopies(ctx, former, published); err != nil {
		p.host.Log.Warn("failed to delete the copy of an export that is no longer read; delete it by hand", "err", err)
	}
}
