package watch

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// held is another department's watch on this department's data.
type held struct {
	ID        ledger.ID        `cbor:"1,keyasint"`
	Requester exchange.Dept    `cbor:"2,keyasint"`
	Request   []byte           `cbor:"3,keyasint"` // signed
	Basis     basis            `cbor:"4,keyasint"`
	Tag       gm.Digest        `cbor:"5,keyasint"` // of subject and item
	Fields    []exchange.Field `cbor:"6,keyasint"`
	// Reported counts the changes, and Covered those up to the last access. One access covers all that are waiting.
	Reported uint64      `cbor:"7,keyasint,omitempty"`
	Covered  uint64      `cbor:"8,keyasint,omitempty"`
	Reports  []ledger.ID `cbor:"9,keyasint,omitempty"`  // the idempotency keys of the latest reports
	Reply    []byte      `cbor:"10,keyasint,omitempty"` // of the last access, until the requester has it
	Closed   bool        `cbor:"11,keyasint,omitempty"` // it has ended, and only Reply is left to deliver

	Unchecked bool `cbor:"12,keyasint,omitempty"` // since a restore
}

// keptReports is how many later changes of one record may come between a report and its retry.
const keptReports = 16

// recordWithin bounds how long one access may wait for the ledger.
const recordWithin = 10 * time.Second

func heldKey(requester exchange.Dept, id ledger.ID) string {
	return heldPrefix + string(id[:]) + string(requester)
}

func (w held) summary() *summary {
	return &summary{peer: w.Requester, owner: "department " + string(w.Requester), basis: w.Basis, tag: w.Tag,
		unsent: w.Reported > w.Covered || w.Reply != nil, unchecked: w.Unchecked}
}

func (s *Service) tagOf(item exchange.Item, subject exchange.Subject) (gm.Digest, error) {
	return s.member.Keys.LocalTag("watch", []byte(string(item)+"\x00"+local.SubjectKey(subject)))
}

// admit stores a new watch, or returns its recorded denial.
func (s *Service) admit(ctx context.Context, from exchange.Dept, m message) ([]byte, error) {
	q, err := local.ReadUnverified(m.Request)
	if err != nil || !q.Watch || q.ID != m.ID || q.Question().CheckWatch() != nil || q.Operator.Signs() ||
		q.Supervisor != nil && q.Supervisor.Signs() {
		return nil, malformed(err)
	}
	key := heldKey(from, m.ID)
	defer s.lock(key)()
	if old, known, err := s.held.Get([]byte(key)); err != nil || known && slices.Equal(old.Request, m.Request) {
		return nil, err
	} else if known {
		return nil, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeReplay, Op: "watch.Serve",
			Msg: "the id was used for another watch", Hint: "use a new idempotency key"}
	}
	w := held{ID: m.ID, Requester: from, Request: m.Request, Basis: basisOf(q), Fields: fieldsOf(q.Views)}
	if err := s.checkRoom(w.summary().owner); err != nil {
		return nil, err
	}
	if denial, err := s.cfg.Exchange.Admit(ctx, from, m.Request); denial != nil || err != nil {
		return denial, err
	}
	if !s.cfg.MayReport() { // the requester would take silence for an unchanged record
		return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource, Op: "watch.Serve",
			Msg: "the holder has no system that reports changes", Hint: "the holder needs one with the scope change"}
	}
	if w.Tag, err = s.tagOf(q.Item, q.Subject); err != nil {
		return nil, err
	}
	s.member.Log.Info("watch admitted", "watch", m.ID.String(), "requester", string(from), "item", string(q.Item))
	defer s.member.Trace(ctx) // so that the node notices a rollback that loses the watch
	return nil, s.putHeld(key, w)
}

func fieldsOf(views []exchange.View) []exchange.Field {
	fields := make([]exchange.Field, len(views))
	for i, v := range views {
		fields[i] = v.Field
	}
	return fields
}

func (s *Service) putHeld(key string, w held, with ...records.Change) error {
	if err := s.held.Put([]byte(key), w, with...); err != nil {
		return err
	}
	s.setSummary(key, w.summary())
	return nil
}

// updateHeld applies change to a watch that still exists, and stores it if change returns true.
func (s *Service) updateHeld(key string, change func(*held) bool) error {
	defer s.lock(key)()
	w, known, err := s.held.Get([]byte(key))
	if err != nil || !known || !change(&w) {
		return err
	}
	return s.putHeld(key, w)
}

// Report durably notes a change for the watches on it. They are told in the background. The result does not show
// whether there are any.
func (s *Service) Report(ctx context.Context, system, key string, c exchange.ChangeReport) error {
	if err := s.checkReport(ctx, c); err != nil {
		return err
	}
	tag, err := s.tagOf(c.Item, c.Subject)
	if err != nil {
		return err
	}
	sum := s.member.Engine.Sum(fmt.Appendf(nil, "%s\x00%s\x00%s", system, key, c.Fields))
	report := ledger.ID(sum[:len(ledger.ID{})])
	s.mu.Lock()
	keys := slices.Clone(s.byTag[tag])
	s.mu.Unlock()
	for _, key := range keys {
		if err := s.updateHeld(key, func(w *held) bool {
			watched := slices.ContainsFunc(c.Fields,
				func(f exchange.Field) bool { return slices.Contains(w.Fields, f) })
			if !watched || w.Closed || slices.Contains(w.Reports, report) {
				return false
			}
			w.Reported, w.Reports = w.Reported+1, append(w.Reports[max(0, len(w.Reports)-keptReports):], report)
			return true
		}); err != nil {
			return err
		}
	}
	return nil
}

// checkReport refuses misspelt names, which would otherwise match no watch and go unnoticed.
func (s *Service) checkReport(ctx context.Context, c exchange.ChangeReport) error {
	var item exchange.CatalogueItem
	known := false
	if err := s.member.Ledger.Read(ctx, func(v *ledger.View) error {
		item, known = s.member.Reader.Holdings(v, s.member.Self).Item(c.Item)
		return s.member.RequireBootstrapped("watch.Report", v)
	}); err != nil {
		return local.LedgerError("watch.Report", err)
	}
	const hint = "see GET /api/v1/catalogue for this department's items and their fields"
	if !known {
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem, Pointer: "/item",
			Op: "watch.Report", Msg: "this department's catalogue has no such item", Hint: hint}
	}
	for i, name := range c.Fields {
		if !slices.ContainsFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Name == name }) {
			return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "watch.Report",
				Pointer: fmt.Sprintf("/fields/%d", i), Msg: "the item has no such field", Hint: hint}
		}
	}
	return nil
}

// sendChange records the waiting changes of a watch as one access, and delivers its reply.
func (s *Service) sendChange(ctx context.Context, key string) error {
	w, err := s.record(ctx, key)
	if err != nil || w.Reply == nil {
		return err
	}
	s.member.Crash("watch-before-delivery")
	_, err = s.send(ctx, w.Requester, message{ID: w.ID, Reply: w.Reply})
	if exchange.Is(err, exchange.NotFound) { // the requester no longer has the watch
		return s.drop(key)
	}
	if err != nil && !exchange.Is(err, exchange.Expired) { // expired: the access was erased meanwhile
		return err
	}
	defer s.lock(key)()
	w, known, err := s.held.Get([]byte(key))
	if err != nil || !known {
		return err
	}
	if w.Reply = nil; w.Closed {
		return s.delete(key)
	}
	return s.putHeld(key, w)
}

// record returns a watch with the reply to deliver, if any. It holds the watch's lock, so that no access follows a
// cancellation.
func (s *Service) record(ctx context.Context, key string) (held, error) {
	defer s.lock(key)()
	w, _, err := s.held.Get([]byte(key))
	if err != nil || w.Reply != nil || w.Reported == w.Covered {
		return w, err
	}
	ctx, cancel := context.WithTimeout(ctx, recordWithin)
	defer cancel()
	change := s.changeID(key, w)
	w.Reply, err = s.cfg.Exchange.Recorded(ctx, w.Request, change)
	if err == nil && w.Reply == nil {
		w.Reply, err = s.cfg.Exchange.Release(ctx, w.Request, change)
	}
	if err != nil {
		return w, err
	}
	w.Covered = w.Reported
	return w, s.putHeld(key, w, s.cfg.Exchange.Done(w.Requester, change))
}

// changeID names the next access of a watch.
func (s *Service) changeID(key string, w held) ledger.ID {
	sum := s.member.Engine.Sum(binary.BigEndian.AppendUint64([]byte(key), w.Covered))
	return ledger.ID(sum[:len(ledger.ID{})])
}

// close ends a watch. The record stays only while an access is undelivered, because its subject is owed a notice.
func (s *Service) close(ctx context.Context, key string) error {
	defer s.lock(key)()
	w, known, err := s.held.Get([]byte(key))
	if err != nil || !known || w.Closed {
		return err
	}
	if w.Reply == nil && w.Reported > w.Covered { // a crash may have come between the access and its reply
		if w.Reply, err = s.cfg.Exchange.Recorded(ctx, w.Request, s.changeID(key, w)); err != nil {
			return err
		}
	}
	done := s.cfg.Exchange.Done(w.Requester, s.changeID(key, w))
	if w.Reply == nil {
		return s.delete(key, done)
	}
	w.Closed, w.Covered, w.Request = true, w.Reported, nil
	return s.putHeld(key, w, done)
}
