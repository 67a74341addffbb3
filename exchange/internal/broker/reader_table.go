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
	return r.deliver(file, manifest), nil
}

// deliver returns the result that names a table's file.
func (q *sourceQuery) deliver(file exchange.Part, manifest exchange.Manifest) result {
	q.noteDataTime(manifest.AsOf)
	if q.dataTime == 0 { // an export with a time in the future
		manifest.AsOf = q.decision.at
	}
	manifest.AsOf = manifest.AsOf.Truncate(time.Millisecond).UTC()
	table := &delivery.Table{Spec: *tableSpec(q.item), Manifest: manifest, File: file,
		Operator: q.req.Operator.Operator,
		Piece:    func(n int) ([]byte, error) { return readPiece(q.Broker, q.req, file, n) }}
	return q.decision.allowed(content{table: table, files: []attachment{{exchange.TableField, file}}})
}
