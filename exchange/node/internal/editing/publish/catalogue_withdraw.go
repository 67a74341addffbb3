package publish

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
)

// WithdrawItem takes one item out of the catalogue on the ledger. Unlike PublishCatalogue it reads no file, so it
// publishes nobody's edits and does not depend on any source. editFile must keep the catalogue's file from publishing
// the item again.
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
	if err := editFile(); err != nil {
		return err
	}
	if err := p.host.ReplicateFiles(); err != nil {
		return err
	}
	withdrawn := func(c exchange.CatalogueItem) bool { return c.Item == item }
	return p.publishItems(ctx, slices.DeleteFunc(slices.Concat(parts...), withdrawn))
}
