package records

import (
	"context"
	"time"
)

// A Timed table is like a Table, with an unencrypted time in front of each value. Finding the expired records
// therefore needs no decryption.
type Timed[T any] struct{ bucket }

// NewTimed declares a Timed table.
func NewTimed[T any](db *DB, kind string, r Retention, e Erasure) Timed[T] {
	return Timed[T]{db.declare(kind, r, e)}
}

// Get returns a record, or the zero value if there is none.
func (t Timed[T]) Get(key []byte) (v T, found bool, err error) {
	raw, found, err := t.db.store.Get(t.kind, key)
	if err != nil || !found {
		return v, false, err
	}
	_, sealed, _ := cutTime(raw) // a truncated record fails to decrypt
	v, err = open[T](t.bucket, key, sealed)
	return v, true, err
}

// Set returns the change that stores a record with its time.
func (t Timed[T]) Set(key []byte, at time.Time, v T) (Change, error) {
	c, err := t.seal(key, v)
	c.Value = append(encodeTime(at), c.Value...)
	return c, err
}

// Each calls fn with each record's key and time, in key order. A truncated record has the zero time.
func (t Timed[T]) Each(fn func(key []byte, at time.Time) error) error {
	return t.scan(func(key, raw []byte) error {
		at, _, _ := cutTime(raw)
		return fn(key, at)
	})
}

// Sweep calls drop for each record whose time is not after cutoff. It holds the record's lock during the call, and
// skips records that are truncated or were renewed before it got the lock.
func (t Timed[T]) Sweep(ctx context.Context, cutoff time.Time, lockName func(key []byte) (string, error),
	drop func(key []byte) error) error {
	expired := func(raw []byte) bool {
		at, _, ok := cutTime(raw)
		return ok && !at.After(cutoff)
	}
	return t.scan(func(key, raw []byte) error {
		if !expired(raw) {
			return ctx.Err()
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
