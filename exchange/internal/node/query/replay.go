package query

import (
	"context"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/node/cluster"
)

// replayPage is how many entries one page looks at; an exchange waits for none of it.
const replayPage = 200

// Replay judges a page of past decisions again: the department's own by the draft's rules,
// those on its people's requests by the draft's restrictions. A draft that does not read,
// or about which the judges disagree, is an error.
func (l *Ledger) Replay(ctx context.Context, req admin.ReplayRequest) (admin.Replayed, error) {
	return l.replay(ctx, req, false)
}

// ReplayChecked is Replay for a draft whose changes have been checked. Like the rules in force, it may still have some
// for items that were withdrawn.
func (l *Ledger) ReplayChecked(ctx context.Context, req admin.ReplayRequest) (admin.Replayed, error) {
	return l.replay(ctx, req, true)
}

func (l *Ledger) replay(ctx context.Context, req admin.ReplayRequest, checked bool) (page admin.Replayed, err error) {
	if !l.cluster.CaughtUp() {
		return page, cluster.NotCaughtUp("node.Replay")
	}
	if err := l.awaitWhole(ctx, "node.Replay"); err != nil {
		return page, err
	}
	var book governance.RuleBook
	if book.Vocabulary, err = l.services.Member.RuleVocabulary(ctx); err != nil {
		return page, err
	}
	book.Vocabulary.Published = checked
	if err := book.Parse(l.host.Config.Department, req.Rules, req.Restrictions); err != nil {
		return page, err
	}
	draft := l.broker.Draft(book.Rules, book.Restrictions)
	rows, next, err := l.index.Search(exchange.LedgerQuery{Dept: l.host.Config.Department, From: req.From, Page: exchange.Page{Cursor: req.Cursor, Limit: replayPage}})
	page = admin.Replayed{Flips: []admin.Flip{}, Unjudged: map[local.Gap]uint64{}, Next: next}
	for _, row := range rows {
		l.host.Priority.Yield(ctx)
		if err := ctx.Err(); err != nil {
			return page, err
		}
		r, err := draft.Reevaluate(row.Index)
		if err != nil {
			return page, fmt.Errorf("entry %d: %w", row.Index, err)
		}
		if r.Gap != "" {
			page.Unjudged[r.Gap] += r.Decisions
			continue
		}
		page.Decisions += r.Decisions
		if r.Flips() {
			page.Flips = append(page.Flips, admin.Flip{Index: row.Index, Entry: row.Entry, Time: row.Time, Holder: row.Holder, Requester: row.Requester,
				Item: r.Item, Was: r.Was, Now: r.Now})
		}
	}
	return page, err
}
