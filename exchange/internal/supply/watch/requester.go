package watch

import (
	"context"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// own is a watch of one of this department's systems. Times are Unix milliseconds.
type own struct {
	ID       ledger.ID           `cbor:"1,keyasint"`
	System   string              `cbor:"2,keyasint"`
	Question gm.Digest           `cbor:"3,keyasint"`           // keyed digest, to detect a reused idempotency key
	Request  []byte              `cbor:"4,keyasint,omitempty"` // signed; deleted when the watch ends
	Digest   gm.Digest           `cbor:"5,keyasint"`           // of Request
	Basis    basis               `cbor:"6,keyasint"`
	Holder   exchange.Dept       `cbor:"7,keyasint"`
	Item     exchange.Item       `cbor:"8,keyasint"`
	Fields   []exchange.Field    `cbor:"9,keyasint"`
	State    exchange.WatchState `cbor:"10,keyasint"`
	Created  int64               `cbor:"11,keyasint"`
	Ended    int64               `cbor:"12,keyasint,omitempty"`
	Unsent   bool                `cbor:"13,keyasint,omitempty"` // the holder does not know yet that it has ended
	Reasons  []exchange.Reason   `cbor:"14,keyasint,omitempty"` // of its denial
	Changes  uint32              `cbor:"15,keyasint,omitempty"` // with an event each
	Changed  int64               `cbor:"16,keyasint,omitempty"` // the time of the last of these
	Entry    uint64              `cbor:"17,keyasint,omitempty"` // and its ledger index
	Received uint64              `cbor:"18,keyasint,omitempty"` // the ledger index of the last access received

	Unchecked bool `cbor:"19,keyasint,omitempty"` // since a restore

	Case exchange.Case `cbor:"20,keyasint,omitempty"` // empty in a watch of release 0.5.0
	Gap  int64         `cbor:"21,keyasint,omitempty"` // when this node last learnt that the holder was restored
}

func ownKey(id ledger.ID) string { return ownPrefix + string(id[:]) }

// answerBy is when the holder would refuse the request as too old.
func (w own) answerBy() time.Time {
	return local.FromMillis(w.Created).Add(local.RequestLife - decision.ClockSkew)
}

func (w own) summary() *summary {
	s := &summary{peer: w.Holder, owner: "system " + w.System, system: w.System, basis: w.Basis, unsent: w.Unsent,
		unchecked: w.Unchecked, number: w.Case}
	if s.ended = w.Ended != 0; s.ended {
		s.deadline = local.FromMillis(w.Ended).Add(event.Retention)
	} else if w.State == exchange.WatchPending {
		s.deadline = w.answerBy()
		s.pending = true
	}
	return s
}

func (w *own) end(state exchange.WatchState, now time.Time) {
	w.State, w.Ended, w.Request, w.Unsent = state, now.UnixMilli(), nil, state != exchange.WatchDenied
	w.Case = ""
}

func (w own) event(t exchange.EventType) []event.Draft {
	return []event.Draft{{Type: t, Ref: w.ID.String(), Audience: event.Asker(w.System)}}
}

func (s *Service) putOwn(w own, events []event.Draft, with ...records.Change) error {
	key := ownKey(w.ID)
	stored, err := s.own.Set([]byte(key), w)
	if err == nil {
		err = s.member.Journal.Commit(events, append(with, stored)...)
	}
	if err == nil {
		s.setSummary(key, w.summary())
	}
	return err
}

// Create signs a standing request and sends it to its holder. The same key and question give the same watch. A denial
// is recorded on the ledger and returned as an error with its reasons.
func (s *Service) Create(ctx context.Context, system, key string, q exchange.Question) (exchange.Watch, error) {
	var none exchange.Watch
	if err := q.CheckWatch(); err != nil {
		return none, err
	}
	tag, err := s.member.Keys.LocalTag("watch id", []byte(system+"\x00"+key))
	if err != nil {
		return none, err
	}
	id := ledger.ID(tag[:len(ledger.ID{})])
	defer s.lock(ownKey(id))()
	w, err := s.loadOrSign(ctx, id, system, q)
	if err == nil && w.State == exchange.WatchPending {
		err = s.submit(ctx, &w)
	}
	if err != nil {
		return none, err
	}
	if w.State == exchange.WatchDenied {
		return none, denial(w.Reasons)
	}
	return s.describe(ctx, w)
}

func denial(reasons []exchange.Reason) error {
	e := &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyUndetermined, Op: "watch.Create", Reasons: reasons,
		Msg: "the holder denied the watch"}
	if len(reasons) > 0 {
		e.Code = reasons[0].Code
	}
	if slices.ContainsFunc(reasons, func(r exchange.Reason) bool { return r.Detail == "watch" }) {
		e.Hint = "a watch needs a periodic legal basis, and a rule of the holder with watch: allowed"
	}
	return e
}

func (s *Service) loadOrSign(ctx context.Context, id ledger.ID, system string, q exchange.Question) (own, error) {
	question, err := s.member.Keys.LocalTag("question", canon.MustMarshal(q))
	if err != nil {
		return own{}, err
	}
	w, known, err := s.own.Get([]byte(ownKey(id)))
	if err == nil && known && w.System == "" { // see repeatCancellation
		err = &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: "watch.Create",
			Msg: "the watch with this idempotency key was cancelled", Hint: "use a new key for a new watch"}
	}
	if err == nil && known && w.Question != question {
		err = &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: "watch.Create",
			Msg: "the idempotency key was used for another watch", Hint: "use a new key for each watch"}
	}
	if err != nil || known {
		return w, err
	}
	w = own{ID: id, System: system, Question: question, Holder: q.Holder, Item: q.Item, Fields: fieldsOf(q.Views),
		State: exchange.WatchPending, Created: s.member.Clock().UnixMilli(), Case: q.Case}
	if err := s.checkRoom(w.summary().owner); err != nil {
		return w, err
	}
	if w.Request, err = s.cfg.Exchange.Sign(ctx, id, q); err != nil {
		return w, err
	}
	signed, err := local.ReadUnverified(w.Request)
	if err != nil {
		return w, err
	}
	w.Digest, w.Basis = decision.Digest(s.member.Engine, w.Request), basisOf(signed)
	return w, s.putOwn(w, nil)
}

// submit sends a pending watch to its holder and stores the outcome.
func (s *Service) submit(ctx context.Context, w *own) error {
	if now := s.member.Clock(); now.After(w.answerBy()) {
		w.end(exchange.WatchExpired, now)
		return s.putOwn(*w, w.event(exchange.EventWatchEnded))
	}
	reply, err := s.send(ctx, w.Holder, message{ID: w.ID, Request: w.Request})
	if err != nil {
		return err
	}
	if len(reply) == 0 {
		if err := s.markCreated(ctx, *w); err != nil {
			return err
		}
		w.State = exchange.WatchActive
		return s.putOwn(*w, nil)
	}
	got, err := s.cfg.Exchange.Receive(ctx, w.Holder, w.Digest, reply)
	if err != nil {
		return err
	}
	if !got.Denied {
		return &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeBinding, Op: "watch.Create",
			Msg: "the holder answered a new watch with an access"}
	}
	w.end(exchange.WatchDenied, s.member.Clock())
	w.Reasons = got.Reasons
	if err := s.putOwn(*w, nil, got.Changes...); err != nil {
		return err
	}
	got.Stored()
	return nil
}

func errNoWatch() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "watch.Get",
		Msg: "this system has no such watch", Hint: "see GET /api/v1/watches"}
}

// receive stores a holder's report of a change in one transaction with its notice and its event.
func (s *Service) receive(ctx context.Context, from exchange.Dept, m message) error {
	defer s.lock(ownKey(m.ID))()
	w, known, err := s.own.Get([]byte(ownKey(m.ID)))
	if err != nil {
		return err
	}
	if !known || w.Holder != from {
		return errNoWatch()
	}
	got, err := s.cfg.Exchange.Receive(ctx, from, w.Digest, m.Reply)
	switch {
	case err != nil:
		return err
	case got.Denied:
		return malformed(nil)
	case got.Receipt.Index <= w.Received:
		return nil // delivered again
	}
	w.Received = got.Receipt.Index
	if w.State == exchange.WatchPending {
		w.State = exchange.WatchActive // the answer to Create was lost
	}
	var events []event.Draft
	if got.InForce && w.State != exchange.WatchCancelled {
		w.Changes, w.Changed, w.Entry = w.Changes+1, got.Receipt.Time.UnixMilli(), got.Receipt.Index
		events = w.event(exchange.EventWatchChanged)
		events[0].Key = got.Receipt.Entry
	}
	if err := s.putOwn(w, events, got.Changes...); err != nil {
		return err
	}
	got.Stored()
	s.sweepDue.Store(true) // this may have been the last read
	return nil
}

func (s *Service) load(system, name string) (own, error) {
	id, err := ledger.ParseID(name)
	if err != nil {
		return own{}, errNoWatch()
	}
	w, known, err := s.own.Get([]byte(ownKey(id)))
	if err == nil && (!known || w.System != system) {
		err = errNoWatch()
	}
	return w, err
}

// Get returns one of a system's watches.
func (s *Service) Get(ctx context.Context, system, id string) (exchange.Watch, error) {
	w, err := s.load(system, id)
	if err != nil {
		return exchange.Watch{}, err
	}
	return s.describe(ctx, w)
}

// List returns a page of a system's watches in the order of their ids, and the cursor of the next page.
func (s *Service) List(ctx context.Context, system string, p exchange.Page) ([]exchange.Watch, string, error) {
	var keys []string
	s.mu.Lock()
	for key, w := range s.index {
		if w.system == system {
			keys = append(keys, key)
		}
	}
	s.mu.Unlock()
	slices.Sort(keys)
	ids, next, err := records.PageIDs(p, func(_ []byte, take func(ledger.ID) error) error {
		for _, key := range keys {
			if take(idOf(key)) != nil {
				break
			}
		}
		return nil
	})
	list := []exchange.Watch{}
	for _, id := range ids {
		w, err := s.Get(ctx, system, id.String())
		if err == nil {
			list = append(list, w)
		} else if !exchange.Is(err, exchange.NotFound) {
			return nil, "", err
		}
	}
	return list, next, err
}

func (s *Service) describe(ctx context.Context, w own) (out exchange.Watch, err error) {
	out = exchange.Watch{ID: w.ID.String(), State: w.State, Holder: w.Holder, Item: w.Item, Fields: w.Fields,
		Authority: w.Basis.Authority, Created: local.FromMillis(w.Created), Changes: w.Changes, Reasons: w.Reasons}
	if w.Changes > 0 {
		out.LastChange, out.LastEntry = local.FromMillis(w.Changed), w.Entry
	}
	if w.Gap != 0 {
		out.LastGap = local.FromMillis(w.Gap)
	}
	if w.State == exchange.WatchActive {
		if out.Reasons, err = s.cfg.Exchange.Obstacles(ctx, w.Request); len(out.Reasons) > 0 {
			out.State = exchange.WatchBlocked
		}
	}
	return out, err
}

// Cancel ends a watch: it gets no further event of a change. A holder that cannot be reached now is told later.
func (s *Service) Cancel(ctx context.Context, system, id string) (exchange.Watch, error) {
	w, err := s.load(system, id)
	if err == nil {
		err = s.end(ownKey(w.ID), exchange.WatchCancelled)
	}
	if err != nil {
		return exchange.Watch{}, err
	}
	s.markCancelled(ctx, w.ID)
	brief, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	_ = s.sendCancellation(brief, ownKey(w.ID)) // Run retries
	return s.Get(ctx, system, id)
}

func (s *Service) end(key string, state exchange.WatchState) error {
	defer s.lock(key)()
	w, known, err := s.own.Get([]byte(key))
	if err != nil || !known || w.Ended != 0 {
		return err
	}
	w.end(state, s.member.Clock())
	return s.putOwn(w, w.event(exchange.EventWatchEnded))
}

func (s *Service) sendCancellation(ctx context.Context, key string) error {
	w, _, err := s.own.Get([]byte(key))
	if err != nil || !w.Unsent {
		return err
	}
	if _, err := s.send(ctx, w.Holder, message{ID: w.ID}); err != nil {
		return err
	}
	defer s.lock(key)()
	if w, _, err = s.own.Get([]byte(key)); err != nil || !w.Unsent {
		return err
	}
	w.Unsent = false
	return s.putOwn(w, nil)
}
