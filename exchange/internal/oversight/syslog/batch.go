package syslog

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/ledger"
)

// detailWait is how long an access waits for its detail, which reaches the requester after the entry.
const detailWait = 10 * time.Second

// A cursor is how far each source has been delivered. Times are Unix ms.
type cursor struct {
	Next     uint64 `cbor:"1,keyasint"` // ledger index
	EntryAt  int64  `cbor:"2,keyasint"` // of the entry before Next
	Act      uint64 `cbor:"3,keyasint"`
	Drained  int64  `cbor:"4,keyasint"` // when no act was pending
	Restored int64  `cbor:"5,keyasint"`
}

// A batch is the next events, and the cursor behind them.
type batch struct {
	Config
	cursor
	limit, count int
	frames       []byte
	oldest       time.Time
	more         bool // a source has reached the limit
}

func (b *batch) add(e event) {
	if b.count++; b.count == 1 || e.Time.Before(b.oldest) {
		b.oldest = e.Time
	}
	b.frames = e.appendTo(b.frames, b.Self, b.Collector.Framing)
}

// addGap reports events that cannot be sent.
func (b *batch) addGap(cause string, key any, e event) {
	e.ID, e.Time, e.Type, e.Action, e.Result = fmt.Sprint("gap/", cause, "/", key), b.Clock(), "gap", cause, "missing"
	b.add(e)
}

func (b *batch) addRestore() error {
	state, err := b.Restore()
	if err == nil && state.RestoredAt > b.Restored {
		b.Restored = state.RestoredAt
		b.addGap("restored", b.Restored, event{Since: time.UnixMilli(state.BackupAt).UTC()})
	}
	return err
}

func (b *batch) addActs(now time.Time) error {
	if since := time.UnixMilli(b.Drained).UTC(); now.After(since.AddDate(0, adminlog.MinMonths, 0)) {
		b.addGap("expired", b.Drained, event{Since: since})
	}
	err := b.Acts.After(b.Act, func(sequence uint64, e adminlog.Event, intact bool) bool {
		if b.Act = sequence; intact {
			b.add(event{ID: fmt.Sprint("act/", sequence), Time: time.UnixMilli(e.At), Type: e.Kind, Action: e.Action,
				Actor: cmp.Or(e.Who, "(unknown)"), Result: e.Outcome, Address: e.From, Count: e.Count})
		} else {
			b.addGap("damaged", sequence, event{Count: 1})
		}
		return b.count < b.limit
	})
	if b.more = b.count >= b.limit; !b.more && err == nil {
		b.Drained = now.UnixMilli()
	}
	return err
}

// addEntries adds the ledger's entries. After an error it has added none.
func (b *batch) addEntries(ctx context.Context, now time.Time) (err error) {
	before, check := *b, b.Index.Guard()
	lag, end := b.IndexLag()
	end -= lag
	for at := min(b.Next, end); at > 0; at-- { // recovery from a lost quorum can replace the last entries
		if row, _ := b.Index.Row(at - 1); row.Time.UnixMilli() <= b.EntryAt {
			break
		}
		b.Next = at - 1
	}
	var archived event
	for ; b.Next < end && b.count-before.count < b.limit && err == nil && ctx.Err() == nil; b.Next++ {
		b.Yield(ctx)
		row, found := b.Index.Row(b.Next)
		if !found {
			archived.Index, archived.Count = cmp.Or(archived.Index, new(b.Next)), archived.Count+1
			continue
		} else if row.Kind == "access" && row.Requester == b.Self && row.Result == "committed" && !row.Open &&
			now.Sub(row.Time).Abs() < detailWait || b.Awaited(row) {
			break
		}
		b.EntryAt, err = row.Time.UnixMilli(), b.addEntry(row)
	}
	if b.more = b.more || b.count-before.count == b.limit; archived.Count > 0 {
		b.addGap("archived", fmt.Sprint(*archived.Index, "+", archived.Count), archived)
	}
	if err = cmp.Or(err, check()); err != nil {
		*b = before
	}
	return err
}

func (b *batch) addEntry(row exchange.LedgerRow) error {
	own := slices.Contains([]exchange.Dept{row.Author, row.Holder, row.Requester}, b.Self)
	if row.Kind == "clock" || !own && row.Viewing == nil && (row.Author != exchange.Authority || row.Holder != "") {
		return nil
	}
	e := event{ID: "ledger/" + string(row.Author) + "/" + row.Entry, Time: row.Time, Type: row.Kind, Index: &row.Index,
		Actor: string(row.Author), Result: row.Result, Requester: row.Requester, Holder: row.Holder}
	for _, r := range row.Reasons {
		e.Reasons = slices.Compact(append(e.Reasons, r.Code))
	}
	if row.Outcome != exchange.Undecided {
		if e.Actor = string(row.Requester); row.Result == "committed" {
			e.Result = row.Outcome.String()
		}
		// In a denied request, the operator, item and purpose can be any text of the caller's.
		if !slices.Contains(e.Reasons, exchange.DenyOperator) && !slices.Contains(e.Reasons, exchange.DenyRoster) {
			e.Actor = cmp.Or(string(row.Operator), e.Actor)
		}
		if row.Outcome != exchange.Refused {
			e.Item, e.Purpose = row.Item, row.Purpose
		}
	} else if id, err := ledger.ParseID(row.Entry); row.Viewing != nil && err == nil {
		v, err := b.Viewed(row.Author, id, *row.Viewing)
		if exchange.Is(err, exchange.Unavailable) { // a damaged record costs only the reader's name
			return err
		}
		if !own && v.Sight == "" { // another member's read, which this one had no part in
			return nil
		}
		e.Actor, e.Action, e.Count = string(signing.OperatorOf(v.By)), v.Action, v.Entries
	}
	b.add(e)
	return nil
}
