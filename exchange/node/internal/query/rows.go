package query

import (
	"context"

	"xinqiao/exchange"
)

// Rows returns the entries at the indices, except those that the index lacks. It records the read as described by about.
func (a Reader) Rows(ctx context.Context, who string, indices []uint64,
	about map[string]string) ([]exchange.LedgerRow, error) {
	if err := a.query.whole("node.Rows"); err != nil {
		return nil, err
	}
	var rows []exchange.LedgerRow
	for _, at := range indices {
		if row, ok := a.query.index.Row(at); ok {
			rows = append(rows, row)
		}
	}
	if err := a.query.shown(rows); err != nil || len(rows) == 0 {
		return nil, err
	}
	read := exchange.Viewing{Action: "search", Entries: len(rows), Sight: a.sight, By: who, For: about}
	if err := a.query.broker.View(ctx, read, ""); err != nil {
		return nil, err
	}
	return rows, nil
}
