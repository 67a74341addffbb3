package records

import (
	"context"
	"time"

	"xinqiao/exchange/internal/core/agreed"
)

// A Timed table is like a Table, with an unencrypted time in front of each value. The table is indexed by that time,
// so finding the expired records reads no others and needs no decryption.
type Timed[T any] interface {
	Source
	// Get returns a record, or the zero value if there is none.
	Get(key []byte) (v T, found bool, err error)
	// Set returns the change that stores a record with its time.
	Set(key []byte, at time.Time, v T) (Change, error)
	// Each calls fn with each record's key and time, in time order. It skips truncated records.
	Each(fn func(key []byte, at time.Time) error) error
	// Sweep calls drop for each record whose time is not after cutoff. It holds the record's lock during the call, and
	// skips records that are truncated or were renewed before it got the lock.
	Sweep(ctx context.Context, cutoff time.Time, lockName func(key []byte) (string, error),
		drop func(key []byte) error) error
	// Derive declares a migration that gives each record of an earlier version the changes from fn, such as the entries
	// of a new index; see DB.Migrate. The name is stored and never changes. A damaged record gets none.
	Derive(name string, fn func(v T) ([]Change, error))
}

type timed[T any] struct {
	bucket
	index *timeIndex
}

// NewTimed declares a Timed table.
func NewTimed[T any](db *DB, kind string, r Retention, e Erasure) Timed[T] {
	table := db.declare(kind, r, e)
	return &timed[T]{table, newTimeIndex(table, func(_, raw []byte) (time.Time, bool) {
		at, _, ok := cutTime(raw)
		return at, ok
	})}
}

func (t *timed[T]) Get(key []byte) (v T, found bool, err error) {
	raw, found, err := t.db.store.Get(t.kind, key)
	if err != nil || !found {
		return v, false, err
	}
	_, sealed, _ := cutTime(raw) // a truncated record fails to decrypt
	v, err = open[T](t.bucket, key, sealed)
	return v, true, err
}

func (t *timed[T]) Set(key []byte, at time.Time, v T) (Change, error) {
	c, err := t.seal(key, v)
	c.Value = append(encodeTime(at), c.Value...)
	return c, err
}

func (t *timed[T]) Each(fn func(key []byte, at time.Time) error) error {
	return t.index.eachFrom(time.Time{}, func(at time.Time, key, _ []byte) error { return fn(key, at) })
}

func (t *timed[T]) Sweep(ctx context.Context, cutoff time.Time, lockName func(key []byte) (string, error),
	drop func(key []byte) error) error {
	if !agreed.Clock(ctx) {
		return nil
	}
	expired := func(raw []byte) bool {
		at, _, ok := cutTime(raw)
		return ok && !at.After(cutoff)
	}
	return t.index.eachFrom(time.Time{}, func(at time.Time, key, _ []byte) error {
		if at.After(cutoff) {
			return ErrStop
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		name, err := lockName(key)
		if err != nil {
			return err
		}
		defer t.db.Lock(name)()
		if raw, _, err := t.db.store.Get(t.kind, key); err != nil || !expired(raw) {
			return err
		}
		return drop(key)
	})
}

func (t *timed[T]) Derive(name string, fn func(v T) ([]Change, error)) {
	t.db.addMigration(name, t.bucket, func(key, raw []byte) ([]Change, error) {
		_, sealed, _ := cutTime(raw)
		v, ok, err := (&encrypted[T]{t.bucket}).Decode(key, sealed)
		if err != nil || !ok {
			return nil, err
		}
		return fn(v)
	})
}
