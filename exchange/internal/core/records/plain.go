package records

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"time"
)

// An Unencrypted table is for indexes without personal data, and for data that is encrypted already. Use it as the type
// of a field; see Source.
type Unencrypted[T any] interface {
	Source
	Get(key []byte) (v T, found bool, err error)
	Set(key []byte, v T) Change
	Each(fn func(key []byte, v T) error) error
	EachFrom(from []byte, fn func(key []byte, v T) error) error
	Backfill(fn func(key []byte, v T) []Timer) func(key, raw []byte) ([]Timer, error)
	format() Codec[T]
}

// Plain implements Unencrypted.
type Plain[T any] struct {
	bucket
	codec Codec[T]
}

// NewPlain declares a Plain table.
func NewPlain[T any](db *DB, kind string, codec Codec[T], r Retention, e Erasure) Plain[T] {
	return Plain[T]{db.declare(kind, r, e), codec}
}

func (t Plain[T]) format() Codec[T] { return t.codec }

// Get returns a record, or the zero value if there is none.
func (t Plain[T]) Get(key []byte) (v T, found bool, err error) {
	raw, found, err := t.db.store.Get(t.kind, key)
	if err != nil || !found {
		return v, false, err
	}
	v, err = decode(t, key, raw)
	return v, true, err
}

// Set returns the change that stores a record.
func (t Plain[T]) Set(key []byte, v T) Change {
	return Change{Kind: t.kind, Key: key, Value: t.codec.encode(v)}
}

// Each calls fn for the records in key order. It continues past a malformed record and reports it at the end.
func (t Plain[T]) Each(fn func(key []byte, v T) error) error { return decodeEach(t, t.scan, fn) }

// EachFrom is Each for the records whose key is not below from.
func (t Plain[T]) EachFrom(from []byte, fn func(key []byte, v T) error) error {
	return decodeEach(t, func(visit func(key, raw []byte) error) error { return t.scanFrom(from, visit) }, fn)
}

func decodeEach[T any](t Plain[T], scan func(func(key, raw []byte) error) error, fn func(key []byte, v T) error) error {
	var malformed error
	err := scan(func(key, raw []byte) error {
		v, err := decode(t, key, raw)
		if err != nil {
			malformed = err
			return nil
		}
		return fn(key, v)
	})
	return cmp.Or(err, malformed)
}

func decode[T any](t Plain[T], key, raw []byte) (T, error) {
	v, ok := t.codec.decode(raw)
	if !ok {
		return v, fmt.Errorf("malformed %s record %x", t.kind, key)
	}
	return v, nil
}

// A Codec is the stored format of the values in a Plain table.
type Codec[T any] struct {
	encode func(T) []byte
	decode func([]byte) (T, bool)
}

// Bytes stores a value unchanged.
func Bytes[T ~[]byte | ~string]() Codec[T] {
	return Codec[T]{func(v T) []byte { return []byte(v) }, func(raw []byte) (T, bool) { return T(raw), true }}
}

// Empty stores no value, for tables that are sets of keys.
func Empty() Codec[struct{}] {
	return Codec[struct{}]{func(struct{}) []byte { return nil }, func([]byte) (v struct{}, ok bool) { return v, true }}
}

// Numbers stores a number in 8 big-endian bytes.
func Numbers[T ~uint64]() Codec[T] {
	encode := func(n T) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }
	return Codec[T]{encode, func(raw []byte) (T, bool) {
		if len(raw) != 8 {
			return 0, false
		}
		return T(binary.BigEndian.Uint64(raw)), true
	}}
}

// Times stores a time as Unix milliseconds in 8 big-endian bytes.
func Times() Codec[time.Time] {
	return Codec[time.Time]{encodeTime, func(raw []byte) (time.Time, bool) {
		at, rest, ok := cutTime(raw)
		return at, ok && len(rest) == 0
	}}
}

// A Stamp is a time with a label.
type Stamp struct {
	At    time.Time
	Label string
}

// Stamps stores the time as Times does, followed by the label.
func Stamps() Codec[Stamp] {
	encode := func(s Stamp) []byte { return append(encodeTime(s.At), s.Label...) }
	return Codec[Stamp]{encode, func(raw []byte) (Stamp, bool) {
		at, label, ok := cutTime(raw)
		return Stamp{at, string(label)}, ok
	}}
}

func encodeTime(t time.Time) []byte { return binary.BigEndian.AppendUint64(nil, uint64(t.UnixMilli())) }

func cutTime(raw []byte) (at time.Time, rest []byte, ok bool) {
	if len(raw) < 8 {
		return at, nil, false
	}
	return time.UnixMilli(int64(binary.BigEndian.Uint64(raw))).UTC(), raw[8:], true
}
