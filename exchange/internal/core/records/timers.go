package records

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange/internal/core/agreed"
)

// timerKind holds all timers and time indexes, each under its name, and the progress of their migrations.
const timerKind = "timer"

// A Timer says when a record needs attention.
type Timer struct {
	At    time.Time // to the millisecond
	Key   []byte
	Value []byte
}

// Timers is a named set of timers, stored in time order, so that finding those that are due reads no others. They are
// not encrypted. Changing or deleting a record does not cancel its timers: their handler checks the record.
type Timers struct {
	bucket
	prefix    []byte
	migration *migration // or nil
}

// NewTimers declares the timers of the records in a table. The name is stored and never changes. For each record that
// an earlier version wrote, backfill returns the timers to set; see DB.Migrate. It is nil if they need none.
func NewTimers(name string, table Source, backfill func(key, raw []byte) ([]Timer, error)) *Timers {
	db := table.source().db
	t := &Timers{bucket: db.declare(timerKind, UntilDone, Kept), prefix: []byte(name + "\x00")}
	if backfill == nil {
		return t
	}
	t.migration = db.addMigration(name, table.source(), func(key, raw []byte) (changes []Change, err error) {
		timers, err := backfill(key, raw)
		for _, timer := range timers {
			changes = append(changes, t.Set(timer))
		}
		return changes, err
	})
	return t
}

// Backfill adapts fn to NewTimers. A malformed record gets no timer.
func (t Plain[T]) Backfill(fn func(key []byte, v T) []Timer) func(key, raw []byte) ([]Timer, error) {
	return func(key, raw []byte) ([]Timer, error) {
		if v, ok := t.codec.decode(raw); ok {
			return fn(key, v), nil
		}
		return nil, nil
	}
}

func (t *Timers) storedKey(at time.Time, key []byte) []byte {
	if at.UnixMilli() < 0 {
		at = time.UnixMilli(0) // a negative number would sort last
	}
	return slices.Concat(t.prefix, encodeTime(at), key)
}

// Set returns the change that starts a timer. Timers with the same time and key replace each other.
func (t *Timers) Set(timer Timer) Change {
	return Change{Kind: t.kind, Key: t.storedKey(timer.At, timer.Key), Value: timer.Value}
}

// Unset returns the change that deletes a timer.
func (t *Timers) Unset(timer Timer) Change { return t.bucket.Unset(t.storedKey(timer.At, timer.Key)) }

// EachFrom calls fn for the timers at or after a time, in time order.
func (t *Timers) EachFrom(from time.Time, fn func(Timer) error) error {
	return t.eachFromKey(t.storedKey(from, nil), fn)
}

func (t *Timers) eachFromKey(from []byte, fn func(Timer) error) error {
	if err := t.migration.run(context.Background(), nil); err != nil {
		return err
	}
	return t.scanFrom(from, func(stored, value []byte) error {
		rest, ours := bytes.CutPrefix(stored, t.prefix)
		if !ours {
			return ErrStop
		}
		at, key, ok := cutTime(rest)
		if !ok {
			return nil
		}
		return fn(Timer{at, bytes.Clone(key), bytes.Clone(value)})
	})
}

// batchSize bounds the records behind one transaction of background work, and so how long it delays a request.
const batchSize = 256

// EachDue calls fn with the timers that are not after now, in time order and in batches, until fn returns an error.
// A timer stays until the change from Unset is committed.
func (t *Timers) EachDue(now time.Time, fn func([]Timer) error) error {
	for from := t.prefix; ; {
		var batch []Timer
		err := t.eachFromKey(from, func(timer Timer) error {
			if timer.At.After(now) || len(batch) == batchSize {
				return ErrStop
			}
			batch = append(batch, timer)
			return nil
		})
		if err == nil && len(batch) > 0 {
			err = fn(batch)
		}
		if err != nil || len(batch) < batchSize {
			return err
		}
		last := batch[len(batch)-1]
		from = append(t.storedKey(last.At, last.Key), 0)
	}
}

// ErrLater is returned by the handler of a timer to keep it for the next call without an error.
var ErrLater = errors.New("handle the timer later")

// Fire calls handle for each timer that is not after now, and commits its changes with the deletion of the timer.
// The lock that lockName returns is held from the call until the commit; a batch of timers shares one commit. If
// handle fails, its timer stays for the next call and delays no other.
func (t *Timers) Fire(ctx context.Context, now time.Time, lockName func(key []byte) string,
	handle func(Timer) ([]Change, error)) error {
	if !agreed.Clock(ctx) {
		return nil
	}
	var failed error
	err := t.EachDue(now, func(batch []Timer) error {
		names := make([]string, len(batch))
		for i, timer := range batch {
			names[i] = lockName(timer.Key)
		}
		defer t.db.lockAll(names)()
		var changes []Change
		for _, timer := range batch {
			if more, err := handle(timer); err == nil {
				changes = append(append(changes, t.Unset(timer)), more...)
			} else if !errors.Is(err, ErrLater) {
				failed = cmp.Or(failed, err)
			}
		}
		if len(changes) == 0 {
			return ctx.Err()
		}
		return cmp.Or(t.db.Commit(changes...), ctx.Err())
	})
	return errors.Join(err, failed)
}
