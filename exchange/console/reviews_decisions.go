package console

import (
	"context"
	"net/http"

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

func (c *console) decisions(s review.Scope) ([]review.Decision, error) {
	if c.cfg.Decisions == nil {
		return nil, nil
	}
	return c.cfg.Decisions.Decisions(s)
}

// DecisionsOn returns the decisions about a flag's entries.
func (f frame) DecisionsOn(flag exchange.Flag) ([]review.Decision, error) {
	return f.console.decisions(review.Scope{Entries: append([]uint64{}, flag.Entries...)})
}

// reviewSearch opens a review of all rows of the search in the request's address.
func (c *console) reviewSearch(w http.ResponseWriter, r *http.Request) error {
	if c.cfg.Decisions == nil {
		return c.nowhere(w, r)
	}
	_, q, _, ok, err := c.readSearch(w, r)
	if !ok {
		return err
	}
	var indices []uint64
	for q.Page.Limit = maxListed; ok && len(indices) <= review.MaxEntries; ok = q.Page.Cursor != "" {
		var rows []exchange.LedgerRow
		if rows, q.Page.Cursor, err = c.cfg.Ledger.Search(r.Context(), visitOf(r).officer, q); err != nil {
			return err
		}
		indices = append(indices, indicesOf(rows)...)
	}
	id, err := c.cfg.Decisions.OpenEntries(r.Context(), reviewer(r), indices)
	if status, text := c.refusal(r, err); status != 0 {
		return c.showSearch(w, r, refusal(text))
	} else if err == nil {
		redirect(w, r, reviewsAddress+"/"+id)
	}
	return err
}

func indicesOf(rows []exchange.LedgerRow) (indices []uint64) {
	for _, row := range rows {
		indices = append(indices, row.Index)
	}
	return indices
}
