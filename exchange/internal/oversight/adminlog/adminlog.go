// Package adminlog records logins and administrators' acts. A stored event never changes: one that is completed or
// counted again moves to a new key, so a reader that follows the ascending keys misses nothing.
package adminlog

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/records"
)

// The kinds of event, and their outcomes. An act is Pending if it has only asked for a signature.
const (
	Login, Logout, Console, Signature, Command   = "login", "logout", "console", "signature", "command"
	Succeeded, Refused, Failed, Pending, unknown = "succeeded", "refused", "failed", "pending", "unknown"
)

// ExactCount is up to where each repeated refusal is stored. Beyond it, only each doubling is.
const ExactCount = 32

// MinMonths is how long events are kept at least.
const MinMonths = 6

const maxSources = 30 // refusals an hour that keep their address

// An Event is a login or an act.
type Event struct {
	At      int64     `cbor:"1,keyasint"` // Unix ms
	Who     string    `cbor:"2,keyasint"` // empty unless authenticated
	From    string    `cbor:"3,keyasint"` // network address
	Kind    string    `cbor:"4,keyasint"`
	Action  string    `cbor:"5,keyasint"` // a route's pattern
	Title   [2]string `cbor:"6,keyasint"` // of what was signed, in Chinese and English
	Target  string    `cbor:"7,keyasint"`
	Outcome string    `cbor:"8,keyasint"`
	Count   int       `cbor:"9,keyasint"` // of like refusals within an hour
	key     []byte
}

// A Log holds events. It is safe for concurrent use.
type Log struct {
	table records.Table[Event] // by sequence number and At, 8 big-endian bytes each
	clock func() time.Time
	log   *slog.Logger

	mu       sync.Mutex // held during a write, so that keys appear in order
	last     uint64
	hour     time.Time         // when the hour began
	refusals map[string]*Event // of that hour
}

// Open returns the log in the records of a kind.
func Open(db *records.DB, kind string, clock func() time.Time, log *slog.Logger) (*Log, error) {
	l := &Log{table: records.NewTable[Event](db, kind, records.UntilExpired, records.Kept), clock: clock, log: log}
	return l, l.table.Raw().Each(func(key, _ []byte) error { l.last = binary.BigEndian.Uint64(key); return nil })
}

// Put stores an event, in place of its earlier state. It also logs a failure.
func (l *Log) Put(e *Event) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.put(e)
}

func (l *Log) put(e *Event) error {
	var replaced []records.Change
	if e.key != nil {
		replaced = append(replaced, l.table.Unset(e.key))
	}
	e.At = cmp.Or(e.At, l.clock().UnixMilli())
	e.Target, _ = audit.CleanText(e.Target, 1000)         // empty if it has an identity number
	l.last = max(l.last+1, uint64(l.clock().UnixMicro())) // so that it ascends after a restore too
	key := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, l.last), uint64(e.At))
	if err := l.table.Put(key, *e, replaced...); err != nil {
		l.log.Warn("failed to store an audit event", "who", e.Who, "action", e.Action, "err", err)
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.AsError(err).Code, Err: err,
			Msg: "nothing was done, because its audit event cannot be stored"}
	}
	e.key = key
	return nil
}

// Do runs an act only once its event is stored, and then stores the outcome. act may complete the event.
func (l *Log) Do(e Event, act func(*Event) error) error {
	e.Outcome = unknown
	if err := l.Put(&e); err != nil {
		return err
	}
	e.Outcome = Succeeded
	err := act(&e)
	if err != nil {
		e.Outcome = cmp.Or(map[exchange.Kind]string{exchange.Denied: Refused,
			exchange.Undetermined: unknown}[exchange.KindOf(err)], Failed)
	}
	_ = l.Put(&e) // the act stays on record, with an unknown outcome
	return err
}

// Refuse records a failed login or a refused role. Anybody can cause these, so like ones share an event for an hour.
func (l *Log) Refuse(e Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now := l.clock(); now.Sub(l.hour).Abs() >= time.Hour {
		l.hour, l.refusals = now, map[string]*Event{}
	}
	if e.Outcome = Refused; l.refusals[fmt.Sprint(e)] == nil && len(l.refusals) >= maxSources {
		e.From = ""
	}
	first := cmp.Or(l.refusals[fmt.Sprint(e)], &e)
	l.refusals[fmt.Sprint(e)] = first
	if first.Count++; first.Count <= ExactCount || first.Count&(first.Count-1) == 0 {
		_ = l.put(first) // the caller refuses in any case
	}
}

func timeOf(key []byte) time.Time { return time.UnixMilli(int64(binary.BigEndian.Uint64(key[8:]))) }

// Search returns a page of the events in [from, to) with like's Kind, Outcome and part of Who, last stored first, and
// the cursor of the next page. Zero values select everything.
func (l *Log) Search(like Event, from, to time.Time, page exchange.Page) (list []Event, next string, err error) {
	keys, err := l.table.Keys()
	for _, key := range slices.Backward(keys) {
		if at := timeOf(key); at.Before(from) || !to.IsZero() && !at.Before(to) ||
			page.Cursor != "" && fmt.Sprintf("%x", key) > page.Cursor {
			continue
		}
		e, found, err := l.table.Get(key)
		match := found && cmp.Or(like.Kind, e.Kind) == e.Kind && cmp.Or(like.Outcome, e.Outcome) == e.Outcome &&
			strings.Contains(strings.ToLower(e.Who), strings.ToLower(like.Who))
		if err != nil || match && len(list) == page.Limit {
			return list, fmt.Sprintf("%x", key), err
		} else if match {
			list = append(list, e)
		}
	}
	return list, "", err
}

// After calls fn for the events behind a sequence number, in order, until it returns false.
func (l *Log) After(sequence uint64, fn func(sequence uint64, e Event, intact bool) bool) error {
	return l.table.Raw().EachFrom(binary.BigEndian.AppendUint64(nil, sequence+1), func(key, sealed []byte) error {
		e, intact, err := l.table.Decode(key, sealed)
		if err == nil && !fn(binary.BigEndian.Uint64(key), e, intact) {
			return records.ErrStop
		}
		return err
	})
}

// Expire deletes the events that are past keptUntil and older than six months.
func (l *Log) Expire(keptUntil func(time.Time) time.Time) error {
	return l.table.Raw().Each(func(key, _ []byte) error {
		if at := timeOf(key); l.clock().Before(at.AddDate(0, MinMonths, 0)) || l.clock().Before(keptUntil(at)) {
			return nil
		}
		return l.table.Delete(key)
	})
}

// MoveTo deletes each event once put has stored it elsewhere.
func (l *Log) MoveTo(put func(*Event) error) error {
	return l.table.Raw().Each(func(key, _ []byte) error {
		e, found, err := l.table.Get(key)
		if !found || err != nil {
			return err
		} else if err := put(&e); err != nil {
			return err
		}
		return l.table.Delete(key)
	})
}
