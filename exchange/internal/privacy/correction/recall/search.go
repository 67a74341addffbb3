package recall

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// inFlight is how long after its decision a response can still be recorded and received.
const inFlight = 3 * local.RequestLife

// Index searches this node's replica. It fails while it lacks entries.
type Index interface {
	Search(ctx context.Context, by string, q exchange.LedgerQuery) ([]exchange.LedgerRow, string, error)
	Unsearched() exchange.Unsearched
	Missing(ctx context.Context, q exchange.LedgerQuery) (exchange.Missing, error)
}

// tally is what this node has found of a recall's responses.
type tally struct {
	Recipients map[exchange.Dept]received `cbor:"1,keyasint,omitempty"`
	Final      bool                       `cbor:"2,keyasint,omitempty"` // no response of the period is in flight
	Incomplete bool                       `cbor:"3,keyasint,omitempty"`
	// Awaited and Removed are the members whose details a restored node lacked.
	Awaited []exchange.Dept `cbor:"4,keyasint,omitempty"`
	Removed []exchange.Dept `cbor:"5,keyasint,omitempty"`
}

type received struct {
	Responses int    `cbor:"1,keyasint"`
	Last      uint64 `cbor:"2,keyasint"` // index of the newest
}

// Events returns the scanner that finds each recall's responses and reports those of this department.
func (s *Service) Events() event.Scanner {
	return event.Scanner{Name: "recalls", Step: func(ctx context.Context, _ *event.Journal) error {
		all, failure := s.all(ctx)
		for _, r := range all {
			if r.settled.Load() {
				continue
			}
			if t, err := s.search(ctx, r); err == nil && t.Final && len(t.Awaited) == 0 {
				r.settled.Store(true)
			} else if !local.IsTransient(err) {
				failure = errors.Join(failure, err)
			}
		}
		return failure
	}}
}

// search counts a recall's responses and journals their events, unless its tally is final. It is idempotent.
func (s *Service) search(ctx context.Context, r *recall) (tally, error) {
	defer s.member.DB.Lock("recall\x00" + r.id)()
	before, known, err := s.tallies.Get([]byte(r.id))
	final := before.Final && (!before.Incomplete || s.incomplete(r))
	if err != nil || final && len(before.Awaited) == 0 {
		return before, err
	}
	missing, err := s.index.Missing(ctx, exchange.LedgerQuery{Holder: r.holder, Item: r.Item})
	sameAwaited := slices.Equal(missing.Awaited, before.Awaited)
	if err != nil || final && sameAwaited {
		return before, err
	}
	t := tally{Recipients: map[exchange.Dept]received{}, Final: s.member.Clock().After(r.To.Add(inFlight)),
		Incomplete: s.incomplete(r), Awaited: missing.Awaited, Removed: missing.Removed}
	if t.Incomplete && r.holder != s.member.Self {
		t.Recipients[s.member.Self] = received{} // it may be one
	}
	if t.Final {
		err = s.member.Sync(ctx)
	}
	for p, more := (exchange.Page{Limit: 200}), true; more && err == nil; more = p.Cursor != "" {
		var page []exchange.RecalledExchange
		if page, p.Cursor, err = s.exchanges(ctx, r, p); err == nil && r.holder != s.member.Self {
			err = s.announce(r, page)
		}
		for _, x := range page {
			got := t.Recipients[x.Requester]
			t.Recipients[x.Requester] = received{got.Responses + 1, max(got.Last, x.Access)}
		}
	}
	if err != nil || known && !t.Final && sameAwaited && maps.Equal(t.Recipients, before.Recipients) {
		return t, err
	}
	var events []event.Draft
	if got, affected := t.Recipients[s.member.Self]; affected {
		events = append(events, event.Draft{Type: exchange.EventRecallIssued, Ref: r.id,
			Key: strconv.FormatUint(got.Last, 10), Audience: event.Audience{Scope: "correction"}})
	}
	stored, err := s.tallies.Set([]byte(r.id), t)
	if err != nil {
		return t, err
	}
	return t, s.member.Journal.Commit(events, stored)
}

// announce journals for each response the event of a correction, which also stops its case.
func (s *Service) announce(r *recall, list []exchange.RecalledExchange) error {
	var events []event.Draft
	for _, x := range list {
		if id, err := ledger.ParseID(x.Exchange); err == nil {
			asker, err := s.member.Asker(id)
			if err != nil {
				return err
			}
			// A response that is not stored yet has no audience, and gets its event again once it is.
			events = append(events, event.Draft{Type: exchange.EventExchangeCorrected, Ref: x.Exchange,
				Key: r.id + asker.System, Audience: asker})
		}
	}
	return s.member.Journal.Commit(events)
}

func (s *Service) incomplete(r *recall) bool {
	missing := s.index.Unsearched()
	return missing.Entries > 0 && r.From.Before(missing.Before)
}

// exchanges returns a page of a recall's responses that this department gave or received. It is empty only at the end.
func (s *Service) exchanges(
	ctx context.Context, r *recall, p exchange.Page,
) (list []exchange.RecalledExchange, next string, err error) {
	q := exchange.LedgerQuery{Holder: r.holder, Party: s.member.Self, Kind: ledger.KindAccess.String(), From: r.From,
		To: r.To.Add(inFlight), Page: p}
	list = []exchange.RecalledExchange{}
	for more := true; more && len(list) == 0 && err == nil; more = q.Page.Cursor != "" {
		var rows []exchange.LedgerRow
		rows, q.Page.Cursor, err = s.index.Search(ctx, "node", q)
		for _, row := range rows {
			if x, recalled, err := s.describe(r, row); err != nil {
				return nil, "", err
			} else if recalled {
				list = append(list, x)
			}
		}
		err = cmp.Or(err, ctx.Err())
	}
	return list, q.Page.Cursor, err
}

// describe reports whether an access is recalled. One without its detail is if it has the item's class.
func (s *Service) describe(r *recall, row exchange.LedgerRow) (x exchange.RecalledExchange, recalled bool, err error) {
	if row.Result != ledger.Committed.String() || row.Outcome == exchange.Refused || row.Class != r.Item.Class() ||
		row.Open && row.Item != r.Item {
		return x, false, nil
	}
	leaf, entry, err := s.member.EntryAt(row.Index)
	if err != nil || !r.covers(leaf, entry) {
		return x, false, err
	}
	x = exchange.RecalledExchange{Access: row.Index, Time: row.Time, Requester: row.Requester, Outcome: row.Outcome,
		Case: row.Case}
	body, gap, err := s.member.BodyOf(entry)
	if q, unread := local.ReadUnverified(body.Request); gap == "" && unread == nil && !body.Watch {
		if q.OwnRequest() != nil { // the requester has kept nothing of it
			return x, false, err
		}
		x.Exchange = q.ID.String()
	}
	return x, r.coversLoad(body, gap), err
}

// coversLoad reports whether an access may have been answered from the recalled load.
func (r *recall) coversLoad(body ledger.Body, gap local.Gap) bool {
	return r.Load == 0 || gap != "" || body.Load == r.Load
}

// covers reports whether an access may have read its source in the period: that is after its decision began, and
// before it was recorded.
func (r *recall) covers(leaf ledger.Leaf, entry ledger.Entry) bool {
	return time.UnixMilli(entry.Origin).Before(r.To) && !leaf.At().Before(r.From)
}

// Recalled reports whether a response that this department received is recalled.
func (s *Service) Recalled(ctx context.Context, a exchange.Answer) (bool, error) {
	// A recall covers a response that was decided before its end, and so before it was recorded with some delay.
	mayCover := func(d dropped) bool { return d.holder == a.Holder && a.Receipt.Time.Before(d.to.Add(inFlight)) }
	r, err := s.first(ctx, mayCover, func(r *recall) (bool, error) {
		if r.holder != a.Holder || r.Item != a.Item {
			return false, nil
		}
		leaf, entry, err := s.member.EntryAt(a.Receipt.Index)
		if err != nil || !r.covers(leaf, entry) {
			return false, err
		}
		body, gap, err := s.member.BodyOf(entry)
		return err == nil && r.coversLoad(body, gap), err
	})
	return r != nil && err == nil, err
}
