package broker

import (
	"context"
	"errors"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/delivery"
	"xinqiao/policy"
)

// tableSource is a Source that has items which are tables. The Vault reads their files.
type tableSource interface {
	FetchTable(ctx context.Context, permit policy.Permit, item exchange.CatalogueItem, area string) (
		exchange.Part, exchange.Manifest, error)
}

// tableReader reads all rows of an area into one file, which the response names as its attachment.
type tableReader struct{ *sourceQuery }

func (r tableReader) read(ctx context.Context) (result, error) {
	source, ok := r.cfg.Source.(tableSource)
	if !ok {
		return r.resultOfError(ctx, errors.New("the source has no tables"))
	}
	file, manifest, err := source.FetchTable(ctx, r.permit, r.item, r.req.Subject.ID)
	if err != nil {
		return r.resultOfError(ctx, err)
	}
	if r.noteDataTime(manifest.AsOf); r.dataTime == 0 { // an export with a time in the future
		manifest.AsOf = r.decision.at
	}
	manifest.AsOf = manifest.AsOf.Truncate(time.Millisecond).UTC()
	table := &delivery.Table{Spec: *r.item.Table, Manifest: manifest, File: file, Operator: r.req.Operator.Operator,
		Piece: func(n int) ([]byte, error) { return r.cfg.Vault.Piece(r.req.Subject, r.item.Item, file, n) }}
	return r.decision.allowed(content{table: table, files: []attachment{{exchange.TableField, file}}}), nil
}
