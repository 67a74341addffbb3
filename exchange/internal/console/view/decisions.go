package view

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/review"
)

// Decisions extends Reviews: it connects verdicts and suspensions with the ledger's pages.
type Decisions interface {
	Decisions(review.Scope) ([]review.Decision, error)
	Outcomes(indices ...uint64) (map[uint64]review.Outcome, error)
	Serving(context.Context, exchange.Operator) (bool, error)
	OpenEntries(ctx context.Context, o review.Officer, indices []uint64) (id string, err error)
}

// Decided returns the decisions in a scope.
func (c *Reader) Decided(s review.Scope) ([]review.Decision, error) {
	if c.Decisions == nil {
		return nil, nil
	}
	return c.Decisions.Decisions(s)
}

// IndicesOf returns the rows' indices.
func IndicesOf(rows []exchange.LedgerRow) (indices []uint64) {
	for _, row := range rows {
		indices = append(indices, row.Index)
	}
	return indices
}
