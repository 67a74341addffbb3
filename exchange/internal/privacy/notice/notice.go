// Package notice renders the texts that people receive about their data, and tracks each access notice until it is
// delivered.
package notice

import (
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// A Tracker keeps the notices that one department owes. It is safe for concurrent use.
type Tracker struct {
	member  *local.Member
	contact string
	texts   map[string]texts           // by the name of the law's profile
	notices records.Table[notice]      // by request
	due     records.Ordered[time.Time] // when an undelivered notice is due, by request

	announce *records.Timers // when a notice gets its event

	// CheckHold fails while a restore has put a hold in place.
	CheckHold func(name string) error
	deferred  records.Table[deferral] // deferrals whose notices a restore has lost, by deferredKey

	// Unblocked must be set before a notice is read.
	Unblocked UnblockedFunc
}

// New returns a Tracker and declares its tables. The department's contact details and own notices are optional.
func New(p *local.Member, contact string, own []ConsentNotice) *Tracker {
	tr := &Tracker{
		member: p, contact: contact, texts: shippedTexts(own),
		notices: records.NewTable[notice](p.DB, "notice", records.Indefinite, records.Deleted),
		due:     records.ByTime(records.NewPlain(p.DB, "due", records.Times(), records.UntilDone, records.Deleted)),

		CheckHold: func(string) error { return nil },
		deferred:  records.NewTable[deferral](p.DB, "restore", records.UntilDone, records.Kept),
	}
	tr.announce = records.NewTimers("notice-event", tr.due, tr.due.Backfill(func(id []byte, due time.Time) []records.Timer {
		return []records.Timer{{At: due, Key: id}}
	}))
	return tr
}

// dueAt returns the changes that make a notice due at a time.
func (tr *Tracker) dueAt(id ledger.ID, due time.Time) []records.Change {
	return []records.Change{tr.due.Set(id[:], due), tr.announce.Set(records.Timer{At: due, Key: id[:]})}
}

// notice is what this department has to tell a person about an answer that it opened,
// and what became of that. Beside it lies, under the same key and in the clear, from when
// on it is due, until it is delivered: to find those costs no key.
type notice struct {
	Author   exchange.Dept      `cbor:"1,keyasint"` // of the entry: the holder
	Entry    ledger.ID          `cbor:"2,keyasint"`
	At       int64              `cbor:"3,keyasint"` // Unix ms
	Subject  exchange.Subject   `cbor:"4,keyasint"`
	Guardian *exchange.Subject  `cbor:"5,keyasint,omitempty"`
	Item     exchange.Item      `cbor:"6,keyasint"`
	Views    []exchange.View    `cbor:"7,keyasint"`
	Outcome  exchange.Outcome   `cbor:"8,keyasint"`
	Purpose  exchange.Purpose   `cbor:"9,keyasint"`
	Matter   exchange.Matter    `cbor:"10,keyasint"`
	Case     exchange.Case      `cbor:"11,keyasint"`
	Basis    exchange.BasisKind `cbor:"12,keyasint"`
	Statutes []exchange.Statute `cbor:"13,keyasint,omitempty"`
	Retain   string             `cbor:"14,keyasint"`
	Template gm.Digest          `cbor:"15,keyasint"`
	Deferral *deferral          `cbor:"16,keyasint,omitempty"` // the latest
	Deferred uint32             `cbor:"17,keyasint,omitempty"` // how often
	Delivery *delivery          `cbor:"18,keyasint,omitempty"`
	Agent    *exchange.Subject  `cbor:"19,keyasint,omitempty"`
	Relative *exchange.Subject  `cbor:"20,keyasint,omitempty"`
	// MinorsView is of the guardian's consent.
	MinorsView exchange.MinorsView `cbor:"21,keyasint,omitempty"`
	Unit       exchange.Unit       `cbor:"22,keyasint,omitempty"` // whose operator has asked
	Params     exchange.Params     `cbor:"25,keyasint,omitempty"`
	// Over is when the emergency ends in which this was asked, Unix ms: until then nobody has to
	// be told (PIPL Art. 18(2)).
	Over  int64 `cbor:"23,keyasint,omitempty"`
	Watch bool  `cbor:"24,keyasint,omitempty"` // the holder only reported a change

	Parts  []ledger.ID `cbor:"26,keyasint,omitempty"` // of a combined notice
	Within ledger.ID   `cbor:"27,keyasint,omitzero"`  // the combined notice that this one is part of
	parts  []part      // loaded by expand

	Confirmed bool `cbor:"28,keyasint,omitempty"` // a register has confirmed the guardian
}

// from returns since when the notice is due, or from when on it is.
func (n notice) from() time.Time {
	if n.Deferral != nil {
		return local.FromMillis(n.Deferral.Until)
	}
	return local.FromMillis(max(n.At, n.Over))
}

type deferral struct {
	Reason     exchange.Withholding `cbor:"1,keyasint"`
	Until      int64                `cbor:"2,keyasint"`
	Supervisor exchange.Operator    `cbor:"3,keyasint"`
	System     string               `cbor:"4,keyasint"` // that said so
}

type delivery struct {
	Channel string `cbor:"1,keyasint"`
	At      int64  `cbor:"2,keyasint"`
	System  string `cbor:"3,keyasint"` // that said so
}

// Prepare returns what makes the notice of an answer durable. Organisations have no personal
// information and are owed none.
func (tr *Tracker) Prepare(ctx context.Context, q decision.Request, entry ledger.Entry, outcome exchange.Outcome,
	retain string) ([]records.Change, error) {
	return tr.prepareAt(ctx, tr.member.Clock(), q, entry, outcome, retain, nil)
}

// prepareAt is Prepare for an access at a time. later is a deferral that followed the request, if there is one.
func (tr *Tracker) prepareAt(ctx context.Context, at time.Time, q decision.Request, entry ledger.Entry,
	outcome exchange.Outcome, retain string, later *deferral) ([]records.Change, error) {
	if q.Subject.Kind != exchange.Person {
		return nil, nil
	}
	basis, err := authority.Decode(q.Authority.Record) // without one, nothing is answered
	if err != nil {
		return nil, err
	}
	var vocabulary decision.Vocabulary
	if err := tr.member.Ledger.Read(ctx, func(v *ledger.View) (err error) { vocabulary, err = tr.member.Reader.Vocabulary(v); return err }); err != nil {
		tr.member.Log.Debug("failed to read the legal texts for a notice", "err", err)
	}
	told := tr.textsUnder(vocabulary.Baseline)
	n := notice{Author: entry.Author, Entry: entry.ID, At: at.UnixMilli(), Subject: q.Subject, Item: q.Item,
		Views: q.Views, Params: q.Params, Outcome: outcome,
		Purpose: q.Purpose, Matter: q.Matter, Case: q.Case.Case, Unit: q.Operator.Unit, Basis: basis.Basis, Statutes: basis.Statute, Retain: retain,
		Template: told.newest().hash}
	n.Watch = q.Watch
	if d := q.Deferral; d != nil {
		n.Deferral, n.Deferred = &deferral{Reason: d.Reason, Until: d.Until, Supervisor: q.Question().Supervisor}, 1
	}
	if later != nil {
		n.Deferral = later
		n.Deferred++
	}
	if basis.Basis == exchange.BasisEmergency {
		n.Over = basis.NotAfter * 1000
	}
	switch d := basis.Collection.Deputy; basis.Collection.Assurance {
	case policy.C4:
		n.Guardian, n.MinorsView = &d.Subject, d.MinorsView
		n.Confirmed = d.Relationship != nil
	case policy.C5:
		n.Agent = &d.Subject
	case policy.Relative:
		n.Relative = &d.Subject
	}
	due := n.from()
	if basis.Sheet != nil {
		due = due.Add(combineWithin)
	}
	kept, err := tr.notices.Set(q.ID[:], n)
	return append(tr.dueAt(q.ID, due), kept), err
}

// undelivered goes through the notices that nobody was told yet, the oldest first.
func (tr *Tracker) undelivered(from []byte, fn func(id ledger.ID, due time.Time) error) error {
	return tr.due.EachFrom(from, func(key []byte, due time.Time) error {
		if len(key) != len(ledger.ID{}) {
			return fmt.Errorf("malformed due-date record for notice %x", key)
		}
		return fn(ledger.ID(key), due)
	})
}

// Stats counts undelivered notices.
type Stats struct {
	Due, Deferred uint64
	Oldest        time.Time // the earliest due time that has passed; zero if there is none
}

// Stats counts the undelivered notices. It reads only the oldest and the deferred ones, and decrypts none.
func (tr *Tracker) Stats() (s Stats, err error) {
	now := tr.member.Clock()
	all, errCount := tr.due.Count()
	errOldest := tr.due.EachSince(time.Time{}, func(_ []byte, due time.Time) error {
		if !due.After(now) {
			s.Oldest = due
		}
		return records.ErrStop
	})
	err = tr.due.EachSince(now.Add(time.Millisecond), func([]byte, time.Time) error { s.Deferred++; return nil })
	s.Due = uint64(all) - min(uint64(all), s.Deferred)
	return s, errors.Join(errCount, errOldest, err)
}

// Due returns a page of the notices that are due, in the order of their
// exchanges, and the cursor of the next, empty at the end. One whose deferral ends while
// somebody turns the pages is on the next round's, and so is one about whose addressee a register cannot tell.
func (tr *Tracker) Due(ctx context.Context, p exchange.Page) ([]exchange.OwedNotice, string, error) {
	if err := tr.CheckHold(holdAll); err != nil {
		return nil, "", err
	}
	now := tr.member.Clock()
	return tr.noticePage(ctx, p, false, func(due time.Time) bool { return !due.After(now) })
}

// Undelivered is Due with those that are deferred, or that wait for a register. The latter name no addressee.
func (tr *Tracker) Undelivered(ctx context.Context, p exchange.Page) ([]exchange.OwedNotice, string, error) {
	return tr.noticePage(ctx, p, true, func(time.Time) bool { return true })
}

func (tr *Tracker) noticePage(ctx context.Context, p exchange.Page, withUnknown bool,
	wanted func(due time.Time) bool) (list []exchange.OwedNotice, next string, err error) {
	ids, next, err := records.PageIDs(p, func(from []byte, take func(ledger.ID) error) error {
		return tr.undelivered(from, func(id ledger.ID, due time.Time) error {
			if !wanted(due) {
				return nil
			}
			return take(id)
		})
	})
	if err != nil {
		return nil, "", err
	}
	addressees := tr.Addressees()
	s, err := tr.Renderer(ctx)
	for i := 0; i < len(ids) && err == nil; i++ {
		var n notice
		var out exchange.OwedNotice
		if n, err = tr.loadNotice(ids[i]); err == nil {
			out, err = tr.publicNotice(ctx, ids[i], n, s)
		}
		switch {
		case err == nil:
			if addressees.address(ctx, &out, n) != AddressUnknown || withUnknown {
				list = append(list, out)
			}
		case exchange.Is(err, exchange.NotFound): // erased, or delivered since
			err = nil
		case exchange.Is(err, exchange.Internal): // one that cannot be read holds up no other
			tr.member.Log.Warn("failed to read a due notice", "exchange", ids[i].String(), "err", err)
			err = nil
		}
	}
	return list, next, err
}

// Renderer returns a Renderer for the current state of the ledger.
func (tr *Tracker) Renderer(ctx context.Context) (s Renderer, err error) {
	s.self, s.contact = tr.member.Self, tr.contact
	err = tr.member.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		var base *policy.Baseline
		s.vocabulary, base, err = tr.member.Vocabulary(v)
		s.texts = tr.textsUnder(base)
		return err
	})
	if err == nil {
		s.items, err = tr.member.Catalogue(ctx)
	}
	return s, err
}

// loadNotice returns a notice, unless it was delivered and its access is erased.
func (tr *Tracker) loadNotice(id ledger.ID) (n notice, err error) {
	n, known, err := tr.notices.Get(id[:])
	if err != nil {
		return n, err
	}
	if len(n.Parts) > 0 {
		return tr.expand(n)
	}
	if known {
		var gone bool
		gone, err = tr.isErased(n)
		known = !gone
	}
	if err == nil && !known {
		err = noNotice()
	}
	return n, err
}

func noNotice() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.Notices",
		Msg: "this exchange needs no notice, or its detail was erased", Hint: "see GET /api/v1/notices for what is due"}
}

// publicNotice returns the notice with its texts and receipt. The caller checks its addressee.
func (tr *Tracker) publicNotice(ctx context.Context, id ledger.ID, n notice, s Renderer) (exchange.OwedNotice, error) {
	t := tr.template(n.Template)
	if t == nil {
		return exchange.OwedNotice{}, fmt.Errorf("this build lacks the notice template %x: upgrade the node",
			n.Template)
	}
	receipt, _, err := tr.member.Receipt(ctx, n.Author, n.Entry)
	if err != nil {
		return exchange.OwedNotice{}, err
	}
	out := exchange.OwedNotice{ID: id.String(), State: exchange.NoticeDue, Due: n.from(), Subject: n.Subject, Guardian: n.Guardian, Agent: n.Agent, Relative: n.Relative, Holder: n.Author,
		Requester: tr.member.Self, Unit: n.Unit, Item: n.Item, Views: n.Views, Outcome: n.Outcome, Purpose: n.Purpose, Matter: n.Matter, Case: n.Case, Basis: string(n.Basis),
		At: local.FromMillis(n.At), Retain: n.Retain, Receipt: receipt, Template: exchange.Template{Name: t.Name, Version: t.Version, Hash: fmt.Sprintf("%x", t.hash)},
		Deferred: n.Deferred}
	out.Text, out.TextEN = t.texts(n, s)
	if len(n.parts) > 0 {
		describeParts(&out, n, t, s)
	}
	if out.Due.After(tr.member.Clock()) {
		out.State = exchange.NoticeDeferred
	}
	if d := n.Deferral; d != nil {
		out.Deferral = &exchange.Deferral{Reason: d.Reason, Until: local.FromMillis(d.Until), Supervisor: d.Supervisor}
	}
	if d := n.Delivery; d != nil {
		out.State, out.Delivery = exchange.NoticeDelivered, &exchange.Delivery{Channel: d.Channel, At: local.FromMillis(d.At)}
	}
	return out, nil
}

// Lock serialises changes to the notice of a request, including its erasure.
func (tr *Tracker) Lock(id ledger.ID) (unlock func()) {
	return tr.member.DB.Lock("notice\x00" + string(id[:]))
}

// changeNotice has change change a notice, and keeps it with the time from which it is
// due. To say again what was said changes nothing.
func (tr *Tracker) changeNotice(ctx context.Context, exchangeID string, change func(n *notice) (changed bool, err error)) (exchange.OwedNotice, error) {
	var none exchange.OwedNotice
	id, err := ledger.ParseID(exchangeID)
	if err != nil {
		return none, noNotice()
	}
	s, err := tr.Renderer(ctx)
	if err != nil {
		return none, err
	}
	defer tr.Lock(id)()
	n, err := tr.loadNotice(id)
	if err != nil {
		return none, err
	}
	changed, err := change(&n)
	if err != nil {
		return none, err
	}
	if changed {
		kept, err := tr.store(id, n)
		if err != nil {
			return none, err
		}
		due := []records.Change{tr.due.Unset(id[:])}
		if n.Delivery == nil {
			due = tr.dueAt(id, n.from())
		}
		tr.logNotice(exchangeID, n)
		if err := tr.member.DB.Commit(append(due, kept...)...); err != nil {
			return none, err
		}
	}
	out, err := tr.publicNotice(ctx, id, n, s)
	tr.Addressees().address(ctx, &out, n)
	return out, err
}

// logNotice says who settles a notice, before it is settled: whoever has read what is no business of theirs
// could say that the person was told of it, and then no list has it any more.
func (tr *Tracker) logNotice(exchangeID string, n notice) {
	if d := n.Delivery; d != nil {
		tr.member.Log.Info("notice delivered", "system", d.System, "exchange", exchangeID, "channel", d.Channel)
	} else if d := n.Deferral; d != nil {
		tr.member.Log.Info("notice deferred", "system", d.System, "exchange", exchangeID, "reason", string(d.Reason))
	}
}

// MarkDelivered records that the person was told, as the system says.
func (tr *Tracker) MarkDelivered(ctx context.Context, system, id string, d exchange.Delivery) (exchange.OwedNotice, error) {
	said := delivery{Channel: d.Channel, At: d.At.UnixMilli(), System: system}
	return tr.changeNotice(ctx, id, func(n *notice) (bool, error) {
		switch {
		case n.Delivery != nil && n.Delivery.Channel == said.Channel && n.Delivery.At == said.At:
			return false, nil
		case n.Delivery != nil:
			return false, noticeDone()
		case d.At.After(tr.member.Clock().Add(decision.ClockSkew)) || said.At < n.At-decision.ClockSkew.Milliseconds():
			return false, noticeField("/at", "the delivery time is before the access or in the future",
				"give the time at which the person was notified")
		}
		n.Delivery = &said
		return true, nil
	})
}

// Defer withholds a notice for one of the reasons of the law, until a date. Then
// it is due again: the law says how far ahead that may be.
func (tr *Tracker) Defer(ctx context.Context, system, id string, d exchange.Deferral) (exchange.OwedNotice, error) {
	said := deferral{Reason: d.Reason, Until: d.Until.UnixMilli(), Supervisor: d.Supervisor, System: system}
	now := tr.member.Clock()
	law, err := tr.member.Law(ctx)
	if err != nil {
		return exchange.OwedNotice{}, err
	}
	return tr.changeNotice(ctx, id, func(n *notice) (bool, error) {
		switch {
		case n.Delivery != nil:
			return false, noticeDone()
		case n.Deferral != nil && *n.Deferral == said:
			return false, nil
		case d.Reason != exchange.Confidentiality && d.Reason != exchange.ObstructsDuty:
			return false, noticeField("/reason", "not a legal reason to defer a notice",
				"use confidentiality or obstructs_duty, or notify the person")
		case !d.Until.After(now) || d.Until.After(law.NoticeDeferred.From(now)):
			return false, noticeField("/until", "the date is in the past, or more than "+law.NoticeDeferred.String()+
				" ahead", "give the date of the next review")
		}
		approver, err := tr.member.ActiveTicket(ctx, "broker.Notices", "/supervisor", d.Supervisor, true)
		if err != nil {
			return false, err
		}
		if approver.Role != policy.Supervisor {
			return false, noticeField("/supervisor", "this department's roster has no such supervisor",
				"have a supervisor approve it")
		}
		if err := tr.markDeferral(ctx, id, *n, said); err != nil {
			return false, err
		}
		n.Deferral = &said
		n.Deferred++
		return true, nil
	})
}

func noticeDone() error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeNoticeDone, Op: "broker.Notices",
		Msg: "the person was already notified, with different details", Hint: "this notice needs no further action"}
}

func noticeField(pointer, msg, hint string) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: pointer, Op: "broker.Notices", Msg: msg, Hint: hint}
}

// CheckUnit returns NotFound unless the unit's people have asked what the notice is about.
func (tr *Tracker) CheckUnit(exchangeID string, u exchange.Unit) error {
	id, err := ledger.ParseID(exchangeID)
	if err != nil {
		return noNotice()
	}
	n, err := tr.loadNotice(id)
	if err == nil && n.Unit != u {
		err = noNotice()
	}
	return err
}
