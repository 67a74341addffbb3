package match

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/roll"
	"xinqiao/exchange/matches"
	"xinqiao/ledger"
)

const (
	filesAtOnce = 2
	// maxOpen bounds the rolls that one caller has on the node.
	maxOpen = 100
	// dutyReads covers the admission and the result, and their repetition after outages.
	dutyReads     = 8
	shownBadLines = 100
)

// Prepare reads and stores a roll, and registers its statutory duty. Nothing about anybody leaves the node. A retry
// with the same idempotency key and input returns the same match.
func (s *Service) Prepare(ctx context.Context, by matches.Caller, key string, f matches.Form, file io.Reader) (
	none matches.Match, _ error) {
	r, err := s.newRecord(by, key, f)
	if err != nil {
		return none, err
	}
	if err := s.member.Recheck(ctx, func() error { return s.checkForm(ctx, r) }); err != nil {
		return none, err
	}
	select {
	case s.reading <- struct{}{}:
		defer func() { <-s.reading }()
	case <-ctx.Done():
		return none, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy,
			Msg: "the node is reading other rolls", Hint: "retry shortly with the same idempotency key"}
	}
	data, err := roll.Load(file)
	if err != nil {
		return none, err
	}
	sum := s.member.Engine.Sum(canon.MustMarshal(f), data)
	if r.Input, err = s.member.Keys.LocalTag("form", sum[:]); err != nil {
		return none, err
	}
	defer s.member.DB.Lock(r.folder().lockName())()
	switch known, err := s.load(r.key); {
	case err == ErrNoMatch:
	case err != nil:
		return none, err
	case known.Input == r.Input:
		return s.view(ctx, known)
	default:
		return none, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict,
			Msg: "the idempotency key was used for another match", Hint: "use a new key for each match"}
	}
	if err := s.checkRoom(ctx, by); err != nil {
		return none, err
	}
	if err := s.create(ctx, r, data); err != nil {
		return none, err
	}
	return s.view(ctx, r)
}

func (s *Service) newRecord(by matches.Caller, key string, f matches.Form) (r *record, err error) {
	now := s.member.Clock().UTC().Truncate(time.Millisecond)
	r = &record{System: by.System, Unit: by.Unit, Match: matches.Match{State: matches.Prepared, Form: f, Created: now,
		Expires: earlier(now.Add(exchange.RollLife), f.NotAfter.Truncate(time.Second)),
		Ledger:  s.member.Ledger.Origin(), Requester: s.member.Self}}
	if r.ID, err = s.idOf(by, key); err != nil {
		return nil, err
	}
	r.key, err = s.keyOf(by, r.ID)
	return r, err
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

// checkForm refuses slips before the file is read. Whether the match is permitted is the holder's decision.
func (s *Service) checkForm(ctx context.Context, r *record) error {
	q := r.question()
	q.Subject = exchange.RollSubject(1, gm.Digest{}) // the roll is not known yet
	if err := q.Check(s.member.Population); err != nil {
		return err
	}
	item, err := s.item(ctx, q.Holder, q.Item)
	switch {
	case err != nil:
		return err
	case !item.IsMatch():
		return invalid("/item", "%s is not an item for matches", q.Item)
	case len(r.Form.Statutes) == 0:
		return invalid("/statutes", "a match needs a statutory duty: cite the statute")
	case !r.Form.NotAfter.After(r.Created):
		return invalid("/notAfter", "the statutory duty must end in the future")
	}
	return s.checkOfficers(ctx, r)
}

func (s *Service) item(ctx context.Context, holder exchange.Dept, name exchange.Item) (
	item exchange.CatalogueItem, err error) {
	err = s.member.Ledger.Read(ctx, func(v *ledger.View) error {
		known := false
		if v.Fact(ledger.FactMember, string(holder)) == nil || holder == s.member.Self {
			return invalid("/holder", "%s is not another member of this exchange", holder)
		}
		if item, known = s.member.Reader.Holdings(v, holder).Item(name); !known {
			return invalid("/item", "the catalogue of %s has no item %s", holder, name)
		}
		return nil
	})
	return item, local.LedgerError("match.item", err)
}

func (s *Service) checkRoom(ctx context.Context, by matches.Caller) error {
	list, err := s.List(ctx, by)
	open := slices.DeleteFunc(list, func(m matches.Match) bool { return !isOpen(m.State) })
	if len(open) >= maxOpen {
		return conflict("%d matches are unfinished: cancel those that are not needed", len(open))
	}
	return err
}

func (s *Service) create(ctx context.Context, r *record, data []byte) error {
	read, err := roll.Read(data, r.Form.Layout, s.member.Population, r.Created, pauser(ctx, s.cfg.Yield))
	if err != nil {
		return err
	}
	r.Form.Layout = read.Layout
	r.People = len(read.Lines)
	r.Repeats = read.Repeats
	r.NotSent = len(read.Bad)
	r.BadLines = append([]matches.BadLine{}, read.Bad[:min(r.NotSent, shownBadLines)]...)
	r.NotChecked = r.NotSent + read.Unread
	r.Hidden = read.Hidden
	for _, warning := range read.Warnings {
		r.Warnings = append(r.Warnings, matches.Warning{Message: warning.Error(), Key: warning})
	}
	r.Roll = read.File.Subject(s.member.Engine, r.People).ID
	if r.Authority, err = s.registerDuty(ctx, r, "duty", r.question(), dutyReads); err != nil {
		return err
	}
	if err := s.writeFiles(r, read); err != nil {
		return err
	}
	return s.save(r, 0)
}

// registerDuty registers the match's statutory duty for one request, once for each step.
func (s *Service) registerDuty(ctx context.Context, r *record, step string, q exchange.Question, reads uint32) (
	id string, err error) {
	c := exchange.Covered{Provider: q.Holder, Subject: q.Subject, Matter: q.Matter, Case: q.Case, Unit: q.Unit,
		Purposes: []exchange.Purpose{q.Purpose}, NotAfter: r.Form.NotAfter, MaxReads: reads}
	for _, v := range q.Views {
		c.Views = append(c.Views, exchange.ItemView{Item: q.Item, View: v})
	}
	if len(q.Params) > 0 {
		c.Params = map[exchange.Item]exchange.Params{q.Item: q.Params}
	}
	duty, err := s.cfg.Duties.RegisterDuty(ctx, r.System, r.requestKey(step),
		exchange.DutyForm{Covered: c, Statutes: r.Form.Statutes})
	return duty.ID, err
}

// requestKey returns the idempotency key of a step. No calling system can send it.
func (r *record) requestKey(step string) string {
	return fmt.Sprintf("match\x00%s\x00%s\x00%d", r.Roll, step, r.Attempt)
}

func (s *Service) writeFiles(r *record, read roll.Roll) error {
	var lines, bad, names []byte
	for _, line := range read.Lines {
		lines = binary.BigEndian.AppendUint32(lines, line)
	}
	for _, b := range read.Bad {
		bad = fmt.Appendf(bad, "%d %s\n", b.Line, b.Cause)
		names = fmt.Appendln(names, read.BadNames[b.Line])
	}
	r.RollSize = len(read.File)
	r.BadSize = len(bad)
	r.NamesSize = len(names)
	r.Chunks = chunksOf(r.RollSize)
	// The timer comes first, so that a crash leaves no roll behind for good.
	if err := s.member.DB.Commit(s.ends.Set(records.Timer{At: r.Expires, Key: r.key})); err != nil {
		return err
	}
	in := r.folder()
	contents := map[file][]byte{in.roll(): read.File, in.lines(): lines, in.badLines(): bad, in.badNames(): names}
	for name, data := range contents {
		if err := s.files.write(name, data); err != nil {
			return err
		}
	}
	return nil
}
