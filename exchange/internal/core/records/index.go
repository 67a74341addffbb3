package records

import (
	"cmp"
	"context"
	"time"
)

// A timeIndex orders the records of one kind by a time in them. DB.Commit updates it in the same transaction as the
// records, so all writes to the kind must go through the DB that declared it.
type timeIndex struct {
	table   bucket
	entries *Timers
	timeOf  func(key, raw []byte) (at time.Time, ok bool) // a record without a time has no entry
}

func newTimeIndex(table bucket, timeOf func(key, raw []byte) (time.Time, bool)) *timeIndex {
	x := &timeIndex{table: table, timeOf: timeOf}
	x.entries = NewTimers(table.kind, table, func(key, raw []byte) ([]Timer, error) {
		if at, ok := timeOf(key, raw); ok {
			return []Timer{{At: at, Key: key}}, nil
		}
		return nil, nil
	})
	table.db.indexes[table.kind] = x
	return x
}

// build makes sure that the index is complete before it is read or its table changes.
func (x *timeIndex) build() error {
	m := x.entries.migration
	if m.done.Load() {
		return nil
	}
	if n, err := x.table.Count(); err != nil || n > 0 {
		return cmp.Or(err, m.run(context.Background(), nil))
	}
	m.done.Store(true) // not worth a write: building an index again changes nothing
	return nil
}

func indexLock(kind string, key []byte) string { return "\x00index\x00" + kind + "\x00" + string(key) }

// withIndexes appends the changes of index entries. It locks the indexed records until unlock is called, so that the
// values that it has read are those that the commit replaces.
func (db *DB) withIndexes(changes []Change) (all []Change, unlock func(), err error) {
	var names []string
	last := map[string]int{} // of several changes of one record, the last counts
	for i, c := range changes {
		if x := db.indexes[c.Kind]; x != nil {
			if err := x.build(); err != nil {
				return nil, func() {}, err
			}
			name := indexLock(c.Kind, c.Key)
			names, last[name] = append(names, name), i
		}
	}
	all, unlock = changes[:len(changes):len(changes)], db.lockAll(names)
	for _, i := range last {
		c, x := changes[i], db.indexes[changes[i].Kind]
		old, found, err := db.store.Get(c.Kind, c.Key)
		if err != nil {
			return nil, unlock, err
		}
		if at, ok := x.timeOf(c.Key, old); found && ok {
			all = append(all, x.entries.Unset(Timer{At: at, Key: c.Key}))
		}
		if at, ok := x.timeOf(c.Key, c.Value); !c.Delete && ok {
			all = append(all, x.entries.Set(Timer{At: at, Key: c.Key}))
		}
	}
	return all, unlock, nil
}

// eachFrom calls fn for the records whose time is not before from, in time order. fn may change them.
func (x *timeIndex) eachFrom(from time.Time, fn func(at time.Time, key, raw []byte) error) error {
	if err := x.build(); err != nil {
		return err
	}
	return x.entries.EachFrom(from, func(entry Timer) error {
		raw, found, err := x.table.db.store.Get(x.table.kind, entry.Key)
		if err != nil {
			return err
		}
		at, ok := x.timeOf(entry.Key, raw)
		if !found || !ok || max(at.UnixMilli(), 0) != entry.At.UnixMilli() {
			return nil // changed since the entry was read
		}
		return fn(at, entry.Key, raw)
	})
}

// An Ordered table can also be read in the order of a time in its records.
type Ordered[T any] interface {
	Unencrypted[T]
	// EachSince calls fn for the records whose time is not before from, in time order. It continues past a malformed
	// record and reports it at the end.
	EachSince(from time.Time, fn func(key []byte, v T) error) error
}

type ordered[T any] struct {
	Plain[T]
	index *timeIndex
}

// OrderBy indexes a table by time. Records for which timeOf is not ok, and malformed ones, come first with the zero
// time, so that a reader finds and reports them.
func OrderBy[T any](table Unencrypted[T], timeOf func(key []byte, v T) (at time.Time, ok bool)) Ordered[T] {
	t := Plain[T]{table.source(), table.format()}
	return &ordered[T]{t, newTimeIndex(t.bucket, func(key, raw []byte) (time.Time, bool) {
		if v, ok := t.codec.decode(raw); ok {
			if at, ok := timeOf(key, v); ok {
				return at, true
			}
		}
		return time.Time{}, true
	})}
}

func (t *ordered[T]) EachSince(from time.Time, fn func(key []byte, v T) error) error {
	return decodeEach(t.Plain, func(visit func(key, raw []byte) error) error {
		return t.index.eachFrom(from, func(_ time.Time, key, raw []byte) error { return visit(key, raw) })
	}, fn)
}

// ByTime indexes a table whose values are times.
func ByTime(t Unencrypted[time.Time]) Ordered[time.Time] {
	return OrderBy(t, func(_ []byte, at time.Time) (time.Time, bool) { return at, true })
}
