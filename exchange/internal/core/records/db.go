// Package records stores a node's local records in typed tables.
//
// Every table declares its kind, how long its records are kept, and what the erasure of an access does to them.
// The package that owns the table implements those rules, and package lifecycle checks that it does. Kind names
// identify buckets and are authenticated with each encrypted record, so they never change.
package records

import (
	"slices"
	"sync"
)

// Store keeps small records by kind and key, durable when a write returns.
type Store interface {
	Put(kind string, key, value []byte) error
	// Update makes several changes in one write: all of them or none.
	Update(changes []Change) error
	Get(kind string, key []byte) (value []byte, ok bool, err error)
	// Each goes through the records of a kind in the order of their keys.
	Each(kind string, fn func(key, value []byte) error) error
	Delete(kind string, key []byte) error
}

// A Change is one key's new value, or its deletion.
type Change struct {
	Kind   string
	Key    []byte
	Value  []byte
	Delete bool // then there is no Value
}

// Cipher encrypts records under a key that only this node has.
type Cipher interface {
	SealLocal(purpose string, aad, plaintext []byte) ([]byte, error)
	OpenLocal(purpose string, aad, sealed []byte) ([]byte, error)
}

// Retention says when a table's records are deleted, apart from erasure.
type Retention int

// The retention rules. The zero value is not a rule.
const (
	Indefinite    Retention = iota + 1 // no job deletes them
	UntilDone                          // when the work that they track is finished
	UntilExpired                       // when their time has passed
	UntilDisposed                      // when the requester disposes of the response
)

// Erasure says what happens to a table's records about an access when that access is erased.
type Erasure int

// The erasure rules. The zero value is not a rule.
const (
	Kept    Erasure = iota + 1 // they do not hold the detail of an access
	Emptied                    // a tombstone without the detail remains
	Deleted
)

// A Declaration describes a table. Tables may share a kind if their keys cannot collide.
type Declaration struct {
	Kind      string
	Retention Retention
	Erasure   Erasure
}

// DB holds the tables of one store and the locks that guard them. It is safe for concurrent use once all tables are
// declared.
type DB struct {
	store  Store
	cipher Cipher
	tables []Declaration

	indexes    map[string]*timeIndex // by kind
	migrations []*migration

	mu      sync.Mutex // protects the fields below
	locks   map[string]*namedLock
	written map[string]chan struct{} // by kind
}

type namedLock struct {
	sync.Mutex
	users int
}

// NewDB returns a DB without tables.
func NewDB(store Store, cipher Cipher) *DB {
	return &DB{store: store, cipher: cipher, indexes: map[string]*timeIndex{}, locks: map[string]*namedLock{},
		written: map[string]chan struct{}{}}
}

// Declarations lists the declared tables.
func (db *DB) Declarations() []Declaration { return slices.Clone(db.tables) }

// Commit applies the changes in one durable transaction.
func (db *DB) Commit(changes ...Change) error {
	all, unlock, err := db.withIndexes(changes)
	defer unlock()
	if err != nil {
		return err
	}
	defer db.notify(changes) // a write that fails may have happened
	return db.store.Update(all)
}

func (db *DB) notify(changes []Change) {
	db.mu.Lock()
	defer db.mu.Unlock()
	for _, c := range changes {
		if waiting := db.written[c.Kind]; waiting != nil && !c.Delete {
			close(waiting)
			delete(db.written, c.Kind)
		}
	}
}

// Written returns a channel that is closed when the DB next stores a record of the table's kind.
func (b bucket) Written() <-chan struct{} {
	b.db.mu.Lock()
	defer b.db.mu.Unlock()
	if b.db.written[b.kind] == nil {
		b.db.written[b.kind] = make(chan struct{})
	}
	return b.db.written[b.kind]
}

// lockAll acquires the named mutexes in a fixed order. It sorts names, which may repeat.
func (db *DB) lockAll(names []string) (unlock func()) {
	slices.Sort(names)
	var held []func()
	for _, name := range slices.Compact(names) {
		held = append(held, db.Lock(name))
	}
	return func() {
		for _, unlock := range held {
			unlock()
		}
	}
}

// Lock acquires the named mutex. All users of the DB share one namespace.
func (db *DB) Lock(name string) (unlock func()) {
	db.mu.Lock()
	l := db.locks[name]
	if l == nil {
		l = &namedLock{}
		db.locks[name] = l
	}
	l.users++
	db.mu.Unlock()
	l.Lock()
	return func() {
		l.Unlock()
		db.mu.Lock()
		if l.users--; l.users == 0 {
			delete(db.locks, name)
		}
		db.mu.Unlock()
	}
}

// Reopen returns another DB on the same store, which has no tables yet and locks of its own.
func (db *DB) Reopen() *DB { return NewDB(db.store, db.cipher) }
