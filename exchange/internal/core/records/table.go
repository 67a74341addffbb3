package records

import (
	"bytes"
	"errors"
	"fmt"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
)

// ErrStop is returned by the callback of a scan to end the scan without an error.
var ErrStop = errors.New("stop the scan")

// A Source is a table of any type.
//
// The tables are interfaces to keep builds short: the compiler generates the methods of a generic struct again in every
// package that can reach it, even through unexported fields.
type Source interface {
	Kind() string
	Unset(key []byte) Change
	Delete(key []byte) error
	Keys() ([][]byte, error)
	Count() (int, error)
	Written() <-chan struct{}
	source() bucket
}

// bucket has the operations that do not depend on the type of a table's values.
type bucket struct {
	db   *DB
	kind string
}

func (db *DB) declare(kind string, r Retention, e Erasure) bucket {
	db.tables = append(db.tables, Declaration{kind, r, e})
	return bucket{db, kind}
}

func (b bucket) source() bucket { return b }

// Kind returns the name of the table in the store.
func (b bucket) Kind() string { return b.kind }

// Unset returns the change that deletes a record.
func (b bucket) Unset(key []byte) Change { return Change{Kind: b.kind, Key: key, Delete: true} }

// Delete deletes a record now.
func (b bucket) Delete(key []byte) error { return b.db.Commit(b.Unset(key)) }

// Keys returns all keys in order.
func (b bucket) Keys() (keys [][]byte, err error) {
	err = b.scan(func(key, _ []byte) error {
		keys = append(keys, bytes.Clone(key))
		return nil
	})
	return keys, err
}

func (b bucket) seal(key []byte, v any) (Change, error) {
	raw, err := canon.Marshal(v)
	if err != nil {
		return Change{}, err
	}
	sealed, err := b.db.cipher.SealLocal(b.kind, key, raw)
	return Change{Kind: b.kind, Key: key, Value: sealed}, err
}

func open[T any](b bucket, key, sealed []byte) (v T, err error) {
	raw, err := b.db.cipher.OpenLocal(b.kind, key, sealed)
	if err != nil {
		return v, fmt.Errorf("decrypt a stored %s record: %w", b.kind, err)
	}
	err = canon.Unmarshal(raw, &v)
	return v, err
}

// A Table stores values as encrypted CBOR, bound to their kind and key.
type Table[T any] interface {
	Source
	// Get returns a record, or the zero value if there is none.
	Get(key []byte) (v T, found bool, err error)
	// Set returns the change that stores a record.
	Set(key []byte, v T) (Change, error)
	// Put stores a record now, in one transaction with the other changes.
	Put(key []byte, v T, with ...Change) error
	// Decode opens a stored value. It is not ok if it is damaged or of another type, and an error while the cipher is
	// unavailable.
	Decode(key, sealed []byte) (v T, ok bool, err error)
	// Find returns the first matching record, or a nil key. It skips records that are damaged or of another type, but
	// fails while the cipher is unavailable.
	Find(match func(*T) bool) (key []byte, found T, err error)
	// Raw returns a view of the ciphertexts, for scans that need only the keys.
	Raw() Plain[[]byte]
	// Derive is Timed.Derive. fn gets the ciphertext, so that it can skip the records of another table by their keys.
	Derive(name string, fn func(key, sealed []byte) ([]Change, error))
}

type encrypted[T any] struct{ bucket }

// NewTable declares a Table.
func NewTable[T any](db *DB, kind string, r Retention, e Erasure) Table[T] {
	return &encrypted[T]{db.declare(kind, r, e)}
}

func (t *encrypted[T]) Get(key []byte) (v T, found bool, err error) {
	sealed, found, err := t.db.store.Get(t.kind, key)
	if err != nil || !found {
		return v, false, err
	}
	v, err = open[T](t.bucket, key, sealed)
	return v, true, err
}

func (t *encrypted[T]) Set(key []byte, v T) (Change, error) { return t.seal(key, v) }

func (t *encrypted[T]) Put(key []byte, v T, with ...Change) error {
	c, err := t.Set(key, v)
	if err != nil {
		return err
	}
	return t.db.Commit(append([]Change{c}, with...)...)
}

func (t *encrypted[T]) Decode(key, sealed []byte) (v T, ok bool, err error) {
	v, err = open[T](t.bucket, key, sealed)
	if exchange.Is(err, exchange.Unavailable) {
		return v, false, err
	}
	return v, err == nil, nil
}

func (t *encrypted[T]) Find(match func(*T) bool) (key []byte, found T, err error) {
	err = t.scan(func(k, sealed []byte) error {
		v, ok, err := t.Decode(k, sealed)
		if !ok || !match(&v) {
			return err
		}
		key, found = bytes.Clone(k), v
		return ErrStop
	})
	return key, found, err
}

func (t *encrypted[T]) Raw() Plain[[]byte] { return Plain[[]byte]{t.bucket, Bytes[[]byte]()} }

func (t *encrypted[T]) Derive(name string, fn func(key, sealed []byte) ([]Change, error)) {
	t.db.addMigration(name, t.bucket, fn)
}
