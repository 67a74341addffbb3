package query

import (
	"context"
	"errors"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// matchSpan is more than the time between the first and the last access of a match.
const matchSpan = exchange.RollLife + time.Hour

// restOfMatch returns the other accesses of a match that still have a detail, and none for any other access. It
// searches the public part of the ledger, because a restored node may lack their details.
func (l *Ledger) restOfMatch(ctx context.Context, index uint64, leaf ledger.Leaf, e ledger.Entry) (
	others []uint64, _ error) {
	body, _, err := l.services.Member.BodyOf(e)
	if err != nil || body.Subject.RollSize() == 0 {
		return nil, err
	}
	if err := l.awaitWhole(ctx, "node.Erase"); err != nil {
		return nil, err
	}
	q := exchange.LedgerQuery{Kind: ledger.KindAccess.String(), Holder: e.Access.Holder, Requester: e.Access.Requester,
		From: leaf.At().Add(-matchSpan), To: leaf.At().Add(matchSpan), Page: exchange.Page{Limit: 200}}
	for {
		rows, next, err := l.index.Search(q)
		if err := errors.Join(err, ctx.Err()); err != nil {
			return nil, err
		}
		for _, row := range rows {
			if row.Index == index || row.Result != ledger.Committed.String() || row.Open && row.Case != body.Case {
				continue
			}
			same, err := l.isOfMatch(row.Index, body)
			if err != nil {
				return nil, err
			}
			if same {
				others = append(others, row.Index)
			}
		}
		if next == "" {
			return others, nil
		}
		q.Page.Cursor = next
	}
}

// isOfMatch compares an access with a match by its roll or, without its detail, by the duty that each match registers.
func (l *Ledger) isOfMatch(index uint64, match ledger.Body) (bool, error) {
	_, e, err := l.services.Member.EntryAt(index)
	if errors.Is(err, ledger.ErrArchived) { // an access is pruned only once its detail is gone
		return false, nil
	} else if err != nil {
		return false, err
	}
	body, gap, err := l.services.Member.BodyOf(e)
	if gap == local.GapAbsent {
		duty := e.Access.Basis.At(ledger.SlotAuthority).Key
		return duty != "" && duty == match.Authority, err
	}
	return body.Subject == match.Subject, err
}
