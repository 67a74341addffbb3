// Package complaint keeps the service centre's complaints about accesses, its ratings of cases, and the follow-ups of
// bad ratings. None of them is ever sent to another member; only an officer's question about one is.
package complaint

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/calendar"
	"xinqiao/policy/profile"
)

// Config is what a Desk needs. Every field is required.
type Config struct {
	Member  *local.Member
	Journal *event.Journal
	// Access and Case return one of the person's own, or NotFound.
	Access func(ctx context.Context, who citizen.Login, id string) (citizen.Access, error)
	Case   func(ctx context.Context, who citizen.Login, id string) (citizen.Case, error)
	// Audit records a read, and AuditList that a system was told whom to notify.
	Audit     func(ctx context.Context, v exchange.Viewing, subject string) error
	AuditList func(ctx context.Context, system, which string, people int) error
	// Row finds the holder of an access, and Send calls a member.
	Row  func(index uint64) (exchange.LedgerRow, error)
	Send func(ctx context.Context, to exchange.Dept, op string, request []byte) ([]byte, error)
	// KeptUntil returns until when a record that was made at a time is kept.
	KeptUntil func(law profile.Profile, at time.Time) time.Time
}

// A Desk implements citizen.Feedback and citizen.Satisfaction. It is safe for concurrent use.
type Desk struct {
	cfg    Config
	member *local.Member

	records    records.Timed[record]       // with the time at which it is deleted
	index      records.Unencrypted[[]byte] // record ids, by the keys of record.indexKeys
	totals     records.Unencrypted[uint64] // ratings, see monthKey
	deadlines  *records.Timers
	statements jobs.Queue[time.Time]          // complaints to record on the ledger, and questions and answers to send
	due        records.Unencrypted[time.Time] // its table
	gaps       records.Table[[]gap]           // oldest first, under gapsKey
}

// New returns a Desk and declares its tables.
func New(cfg Config) *Desk {
	db := cfg.Member.DB
	d := &Desk{cfg: cfg, member: cfg.Member,
		// Otherwise the accused could delete a complaint by erasing the access.
		records: records.NewTimed[record](db, "complaint", records.UntilExpired, records.Kept),
		index:   records.NewPlain(db, "complaintindex", records.Bytes[[]byte](), records.UntilExpired, records.Kept),
		totals:  records.NewPlain(db, "satisfaction", records.Numbers[uint64](), records.Indefinite, records.Kept),
		gaps:    records.NewTable[[]gap](db, "restore", records.Indefinite, records.Kept),
	}
	d.deadlines = records.NewTimers("complaint-deadline", d.records, nil)
	d.due = records.NewPlain(db, "complaintdue", records.Times(), records.UntilDone, records.Kept)
	d.statements = jobs.NewQueue(d.due, d.member.Clock, jobs.Options[time.Time]{
		Due:     func(j jobs.Job[time.Time]) time.Time { return j.Value },
		Shuffle: true, Quiet: local.IsTransient,
	})
	return d
}

func lockName(id []byte) string { return "complaint\x00" + string(id) }

func (d *Desk) load(id []byte) (record, error) {
	r, found, err := d.records.Get(id)
	if err == nil && !found {
		err = errNotFound()
	}
	return r, err
}

// byID is load for an id from outside.
func (d *Desk) byID(id string) (record, error) {
	parsed, err := ledger.ParseID(id)
	if err != nil {
		return record{}, errNotFound()
	}
	return d.load(parsed[:])
}

// find returns the first records under a prefix of the index, at most limit.
func (d *Desk) find(prefix []byte, limit int) (list []record, err error) {
	var ids [][]byte
	err = d.index.EachFrom(prefix, func(key, id []byte) error {
		if !bytes.HasPrefix(key, prefix) || len(ids) == limit {
			return records.ErrStop
		}
		ids = append(ids, bytes.Clone(id))
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		if r, found, err := d.records.Get(id); err != nil {
			return nil, err
		} else if found {
			list = append(list, r)
		}
	}
	return list, nil
}

// save stores a new or just answered record with its index entries, its event and the other changes.
func (d *Desk) save(r record, changes ...records.Change) error {
	stored, err := d.records.Set(r.ID[:], time.Unix(r.Expires, 0), r)
	if err != nil {
		return err
	}
	for _, key := range r.indexKeys() {
		changes = append(changes, d.index.Set(key, r.ID[:]))
	}
	if r.Kind == Complaint {
		// Every member sees each login. A statement right after one would name the complainant.
		nextNoon := dayOf(time.UnixMilli(r.Filed)).Add(36 * time.Hour)
		changes = append(changes, d.statements.Enqueue(r.ID[:], nextNoon))
	}
	if r.Kind == asked && r.Answer == nil || r.Kind == Question && r.Answer != nil {
		changes = append(changes, d.statements.Enqueue(r.ID[:], d.member.Clock()))
	}
	var drafts []event.Draft
	if r.notifies() {
		deadline, progress := records.Timer{At: r.due(), Key: r.ID[:]}, stateOpen
		if r.Answer == nil {
			changes = append(changes, d.deadlines.Set(deadline))
		} else {
			changes, progress = append(changes, d.deadlines.Unset(deadline)), stateClosed
		}
		drafts = append(drafts, r.event(progress))
	}
	return d.cfg.Journal.Commit(drafts, append(changes, stored)...)
}

// newRecord returns a record with its id, times and person. With no working days, it has no deadline.
func (d *Desk) newRecord(ctx context.Context, kind Kind, who citizen.Login, workingDays int) (record, error) {
	law, err := d.member.Law(ctx)
	if err != nil {
		return record{}, err
	}
	days := calendar.Shipped()
	if base, err := d.member.Baseline(ctx); err != nil {
		return record{}, err
	} else if base != nil {
		if days, err = days.With(base.Calendar...); err != nil {
			return record{}, err
		}
	}
	now, random := d.member.Clock(), local.Nonce()
	// The id is random, because the usual ids tell the time and so point to a login.
	r := record{ID: ledger.ID(random[:]), Kind: kind, Filed: now.UnixMilli(),
		Expires: d.cfg.KeptUntil(law, dayOf(now).AddDate(0, 0, 1)).Unix()}
	if workingDays > 0 {
		r.Due = days.After(now, workingDays).End.Unix()
	}
	if kind != Question {
		r.Person, err = d.personTag(who)
	}
	return r, err
}

func (d *Desk) personTag(who citizen.Login) (gm.Digest, error) {
	if who.Subject.ID == "" || !d.member.Clock().Before(who.Expires) {
		return gm.Digest{}, &exchange.Error{Kind: exchange.Unauthenticated, Code: exchange.CodeCredentials,
			Msg: "the login has expired", Hint: "log in again"}
	}
	return d.member.Keys.LocalTag("complaint-person", []byte(local.SubjectKey(who.Subject)))
}

func (d *Desk) aboutTag(parts ...[]byte) (gm.Digest, error) {
	return d.member.Keys.LocalTag("complaint-about", slices.Concat(parts...))
}

func dayOf(t time.Time) time.Time { return audit.Floor(t, audit.Day) }

// cleanText checks a person's or an officer's text. The error's cause is a citizen.Fault.
func cleanText(text string) (string, error) {
	text, fault := audit.CleanText(text, citizen.MaxText)
	if fault == "" {
		return text, nil
	}
	err := &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/text", Err: citizen.Fault(fault),
		Msg:  "the text is empty, or has control characters or an identity number",
		Hint: "write plain text without identity numbers"}
	if fault == audit.LongText {
		err.Kind, err.Hint = exchange.TooLarge, "shorten it"
		err.Msg = fmt.Sprintf("the text has more than %d characters", citizen.MaxText)
	}
	return "", err
}

func errNotFound() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
		Msg:  "there is no such complaint or follow-up",
		Hint: "check the id, and that this node is the service centre's"}
}

func conflict(fault citizen.Fault, msg, hint string) error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeCaseState, Msg: msg, Hint: hint, Err: fault}
}
