package department

import (
	"context"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/export"
)

func unknownItem() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem,
		Msg: "no configured source has this item", Hint: "run xinqiao source check to list the items"}
}

// Load describes an item's data, after reading a new export as a request would.
func (d *Sources) Load(ctx context.Context, item exchange.Item) (load source.Load, err error) {
	l := d.of(item)
	if l == nil {
		return load, unknownItem()
	}
	dir, isExport := l.system.(export.Directory)
	if !isExport {
		return source.Load{Report: l.report(item)}, nil
	}
	if t := l.items[item].table; t != nil {
		return t.Load(ctx)
	}
	return dir.Load(item)
}

// CheckAge returns ErrHeld if data of that time is too old for the item.
func (d *Sources) CheckAge(item exchange.Item, asOf time.Time) error {
	l := d.of(item)
	if l == nil {
		return unknownItem()
	}
	return l.items[item].CheckAge(asOf, l.office.Clock())
}

// AcceptAfter ends the hold on an item whose data has really changed. rows must be the number that it has now, so that
// the owner accepts only the load that they have examined. It calls record once the load is found acceptable. If that
// fails, the hold stays.
func (d *Sources) AcceptAfter(ctx context.Context, item exchange.Item, rows int, record func() error) error {
	l := d.of(item)
	if l == nil {
		return unknownItem()
	}
	if err := l.probe(ctx, item, true); err != nil {
		return err
	}
	r := l.report(item)
	if r.Rows != rows || !r.Held && !r.Scanned {
		return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeSource,
			Msg:  fmt.Sprintf("the node has counted %d rows, not %d", r.Rows, rows),
			Hint: "run xinqiao source check, and make sure that the load has finished"}
	}
	m := l.items[item]
	if err := m.Accept(rows, m.CheckAge(r.AsOf, l.office.Clock()), record); err != nil {
		return err
	}
	return l.probe(ctx, item, true)
}

// GoBack lets the loaded export with this hash replace a later one. Unlike AcceptAfter, it ends no other hold.
func (d *Sources) GoBack(ctx context.Context, item exchange.Item, hash gm.Digest) error {
	l := d.of(item)
	if l == nil {
		return unknownItem()
	}
	if !l.items[item].GoBack(hash) {
		return nil
	}
	return l.probe(ctx, item, true)
}
