package query

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/ledger"
)

// RecordView records that the node's administrator looks at what tells of people.
func (l *Ledger) RecordView(ctx context.Context, by admin.Principal, action string, entries int, at map[string]string) error {
	return l.broker.View(ctx, exchange.Viewing{Action: action, Entries: entries, Sight: exchange.ByUser, By: by.Name, For: at}, "")
}

// viewing is what everybody sees of an entry that somebody has looked, nil for others.
func viewing(e ledger.Entry) *exchange.Viewing {
	if e.View == nil {
		return nil
	}
	return &exchange.Viewing{Action: e.View.Action, Entries: int(e.View.Rows)}
}

// reopenViewing has an entry of this department's found by who has looked and for what.
func (l *Ledger) reopenViewing(e ledger.Entry) {
	v, err := l.broker.Viewed(e.ID, exchange.Viewing{})
	if err != nil {
		l.host.Log.Warn("failed to read the record of an audited read", "entry", e.ID.String(), "err", err)
		return
	}
	l.index.Look(e.Author, e.ID.String(), v)
	l.unfinished.done(awaitDetail, entryName{e.Author, e.ID})
}

// known reports whether this node can tell what an entry is about, or who has looked.
func known(r exchange.LedgerRow) bool { return r.Open || r.Viewing != nil && r.Viewing.Sight != "" }

// viewed is the row of a viewing at this node, with who has looked at what.
func (l *Ledger) viewed(row exchange.LedgerRow) (exchange.LedgerRow, error) {
	id, err := ledger.ParseID(row.Entry)
	if err != nil {
		return row, err
	}
	v, err := l.broker.Viewed(id, *row.Viewing)
	row.Viewing = &v
	return row, err
}
