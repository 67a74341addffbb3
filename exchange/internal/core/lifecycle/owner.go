// Package lifecycle runs what the owners of a node's records declare about them.
//
// A package that stores records describes them with one or more [Owner] values in its file lifecycle.go: when they
// expire, what the erasure of an access or the disposal of a response does to them, and what becomes of them in a
// restore. The node collects the owners in a [Registry] and calls their functions. "Restore" also stands for a
// rollback, a takeover by an incomplete standby and a disaster recovery: the records are older than the ledger.
package lifecycle

import (
	"context"
	"time"

	"xinqiao/exchange/lang"
	"xinqiao/ledger"
)

// A Fate is what becomes of records in a restore. There is no default.
type Fate int

// The fates.
const (
	// Rebuilt records follow from the ledger, and are not read until they have caught up with it.
	Rebuilt Fate = iota + 1
	// Recovered records come back from other members. Until then, a result that depends on them says so.
	Recovered
	// Held records may have changed in a way that the node cannot tell. They are off until a person confirms them.
	Held
	// Lost records stay as in the backup, and nothing unsafe follows from that.
	Lost
)

// An Owner declares the lifecycle of some kinds of record. It needs each function that the labels of its tables call
// for; see [Registry.Check].
type Owner struct {
	Kinds []string // as in store.Kinds; owners may share a kind
	// Untyped is set if no records.DB writes these kinds. Such records never expire and hold no detail of an access.
	Untyped bool

	Restore Fate
	// Name and After are the owner's row in the manual: what the records are, and what a restore does to them.
	Name, After lang.Text
	// Repeat is what people have to do again after a restore, if anything. The command restore prints it.
	Repeat lang.Text
	// Reconcile brings the records in line with the ledger before the node serves, and returns the names of new holds.
	// It must be repeatable, and must not wait for another member.
	Reconcile func(context.Context, Restore) (holds []string, err error)

	// Expire deletes the records whose time has passed. It is called at the interval Every, by the node's clock.
	Expire func(context.Context) error
	Every  time.Duration
	// ExpiresOffline lets Expire start before the reconciliation, because it does not depend on the ledger.
	ExpiresOffline bool

	// NoteErasure learns the ledger index and time of an erased access as soon as the erasure is verified. It is for
	// records that are also kept in memory, and must not block.
	NoteErasure func(index uint64, at time.Time)
	// Erase deletes what the records say about an access. It is repeated until it succeeds.
	Erase func(Access) error
	// EraseLast is called once every Erase has succeeded.
	EraseLast func(Access) error
	// Dispose deletes this department's copy of a response.
	Dispose func(Access) error

	// With names a kind of another owner, whose functions also delete these records, in the same transaction.
	With string
}

// An Access is one to which this department is a party.
type Access struct {
	Entry     ledger.Entry
	Committed bool   // otherwise nothing was released
	Request   []byte // the signed request; empty if this node cannot read the detail
}

// A Restore tells an owner how old its records are.
type Restore struct {
	Entries   uint64 // the records reflect the ledger's entries below this index
	VaultLost bool

	Marks []Mark // those that this department has made since, oldest first
	// AllMarked is false if decisions may have been made without a mark, as by version 0.4.0.
	AllMarked bool
}

// A Mark is a small decision that has no ledger entry of its own, and that a restore must not undo. The node puts it
// on the ledger in a form that only this department can read, and hands it back in [Restore].
type Mark struct {
	Topic string // at most 8 bytes; it is stored, and never changes
	ID    ledger.ID
	Value int64
	At    time.Time // of its ledger entry; set only in a Restore
}

// Replay calls apply for each mark with the topic, oldest first.
func (r Restore) Replay(topic string, apply func(Mark) error) error {
	for _, m := range r.Marks {
		if m.Topic != topic {
			continue
		}
		if err := apply(m); err != nil {
			return err
		}
	}
	return nil
}
