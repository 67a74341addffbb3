package query

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/ledger"
)

// RecordView records that the node's administrator looks at what tells of people.
func (l *Ledger) RecordView(ctx context.Context, by admin.Principal, action string, entries int, at map[string]string) error {
	return l.services.Views.Record(ctx, exchange.Viewing{Action: action, Entries: entries, Sight: exchange.ByUser, By: by.Name, For: at}, "")
}

// viewing is what everybody sees of an entry that somebody has looked, nil for others.
func viewing(e ledger.Entry) *exchange.Viewing {
	if e.View == nil {
		return nil
	}
	return &exchange.Viewing{Action: e.View.Action, Entries: int(e.View.Rows)}
}

// SharedRecorder returns the recorder of audited reads whose ledger entry author writes for all members.
func (l *Ledger) SharedRecorder(author exchange.Dept, secret []byte, begun time.Time) viewlog.RecordFunc {
	return l.services.Views.Shared(author, secret, begun, l.reopenViewing)
}

// AwaitsCopy reports whether a row is another member's audited read, to which this one may yet attach its record.
func (l *Ledger) AwaitsCopy(row exchange.LedgerRow) bool {
	if row.Viewing == nil || !l.acceptsCopy(row.Time) {
		return false
	}
	id, err := ledger.ParseID(row.Entry)
	return err == nil && l.unfinished.has(awaitCopy, entryName{row.Author, id})
}

func (l *Ledger) acceptsCopy(recorded time.Time) bool {
	return l.host.Clock().Sub(recorded) < viewlog.CopyWithin
}

// reopenViewing has an entry found by who has looked and for what, if this department has a record of it.
func (l *Ledger) reopenViewing(e ledger.Entry) {
	v, err := l.services.Views.DescribeEntry(e.Author, e.ID, exchange.Viewing{})
	if err != nil {
		l.host.Log.Warn("failed to read the record of an audited read", "entry", e.ID.String(), "err", err)
		return
	}
	if v.Sight == "" && !l.isParty(e.Author) { // its record may be arriving just now
		return
	}
	l.index.AddViewing(e.Author, e.ID.String(), v)
	l.unfinished.done(awaitCopy, entryName{e.Author, e.ID})
	l.unfinished.done(awaitDetail, entryName{e.Author, e.ID})
}

// known reports whether this node can tell what an entry is about, or who has looked.
func known(r exchange.LedgerRow) bool { return r.Open || r.Viewing != nil && r.Viewing.Sight != "" }

// viewed is the row of a viewing, with who has looked at what if this node knows that.
func (l *Ledger) viewed(row exchange.LedgerRow) (exchange.LedgerRow, error) {
	id, err := ledger.ParseID(row.Entry)
	if err != nil {
		return row, err
	}
	v, err := l.services.Views.DescribeEntry(row.Author, id, *row.Viewing)
	row.Viewing = &v
	return row, err
}
