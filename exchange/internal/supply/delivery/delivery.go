// Package delivery checks delivered tables, and remembers whose rows each contained.
//
// A delivery is one access about an area, so no person's tag leads to its entry. Both parties therefore keep an
// encrypted index of the people in it, from which they answer for a person's access list.
package delivery

import (
	"bytes"
	"context"
	"errors"
	"io"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/tablefile"
	"xinqiao/ledger"
)

// A Table is a file with its description.
type Table struct {
	Spec     exchange.TableSpec
	Manifest exchange.Manifest
	File     exchange.Part
	// Piece returns a verified piece of File.
	Piece func(n int) ([]byte, error)
}

// A Log keeps a department's records of the tables that it has delivered and received. It is safe for concurrent use.
type Log struct {
	party *party.Party
	index *index
	last  records.Table[lastDeliveries] // by a keyed tag of recipient and item
}

// lastDeliveries names two entries, because the newer one is stored before it is committed and may never be.
type lastDeliveries struct {
	Prepared  ledger.ID `cbor:"1,keyasint"`
	Committed ledger.ID `cbor:"2,keyasint"`
}

// New returns a Log and declares its tables.
func New(p *party.Party) *Log {
	return &Log{party: p, index: newIndex(p.DB, p.Engine),
		last: records.NewTable[lastDeliveries](p.DB, "deliverylast", records.Indefinite, records.Kept)}
}

// Prepare checks a table that this department is about to deliver with an entry, and sets Manifest.Previous. The
// caller commits the changes with the response.
func (l *Log) Prepare(t *Table, to exchange.Dept, item exchange.Item, entry ledger.ID) ([]records.Change, error) {
	key, err := l.party.Keys.LocalTag("delivery", []byte(string(to)+"\x00"+string(item)))
	if err != nil {
		return nil, err
	}
	last, _, err := l.last.Get(key[:])
	if err != nil {
		return nil, err
	}
	if _, ok, err := l.committed(l.party.Self, last.Prepared); err != nil {
		return nil, err
	} else if ok {
		last.Committed = last.Prepared
	}
	if last.Prepared = entry; !last.Committed.IsZero() {
		t.Manifest.Previous = last.Committed.String()
	}
	chained, err := l.last.Set(key[:], last)
	if err != nil {
		return nil, err
	}
	changes, err := l.check(*t, party.BodyKey(l.party.Self, entry))
	return append(changes, chained), err
}

// Accept checks and indexes a received table, unless that was done before. Call it before any of the file is handed on.
func (l *Log) Accept(t Table, holder exchange.Dept, entry ledger.ID) error {
	const op = "broker.Copy"
	key := party.BodyKey(holder, entry)
	defer l.party.DB.Lock(lockName(key))()
	if known, err := l.index.has(key); known || err != nil {
		return err
	}
	changes, err := l.check(t, key)
	if errors.Is(err, tablefile.ErrMismatch) {
		return &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeMaterial, Op: op, Msg: err.Error(),
			Hint: "the table was discarded; notify the operators of this node and the holder's"}
	} else if err != nil {
		return err
	}
	if err := l.party.RefuseErased(op, holder, entry); err != nil {
		return err
	}
	return l.party.DB.Commit(changes...)
}

func lockName(key []byte) string { return "delivery\x00" + string(key) }

// check reads the whole table, and returns the changes that store its index.
func (l *Log) check(t Table, key []byte) ([]records.Change, error) {
	people := l.index.newSet()
	if err := tablefile.Check(&pieceReader{table: t}, t.Spec, t.Manifest, people.add); err != nil {
		return nil, err
	}
	expires := l.party.Clock().Add(24 * time.Hour) // without people, it only marks the table as checked
	if t.Spec.Person != "" {
		expires = l.party.Clock().AddDate(3, 2, 0) // an access list covers the current month and the 36 before it
	}
	return l.index.store(key, people, expires)
}

// About returns the ledger indices of the deliveries that had a row under one of a person's identifiers.
func (l *Log) About(ctx context.Context, identifiers []string) (indices []uint64, err error) {
	keys, err := l.index.find(ctx, identifiers)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		var id ledger.ID
		holder := exchange.Dept(key[copy(id[:], key):])
		if at, ok, err := l.committed(holder, id); err != nil {
			return nil, err
		} else if ok {
			indices = append(indices, at)
		}
	}
	return indices, nil
}

// committed returns the ledger index of an entry, and whether it was committed.
func (l *Log) committed(holder exchange.Dept, id ledger.ID) (index uint64, ok bool, err error) {
	if index, ok, err = l.party.Ledger.Lookup(holder, id); !ok || err != nil {
		return 0, false, err
	}
	leaf, _, err := l.party.EntryAt(index)
	return index, leaf.Result == ledger.Committed, err
}

// Erase deletes the index of an access, if it is a delivery.
func (l *Log) Erase(holder exchange.Dept, entry ledger.ID) error {
	key := party.BodyKey(holder, entry)
	defer l.party.DB.Lock(lockName(key))()
	changes, err := l.index.remove(key)
	if err != nil || len(changes) == 0 {
		return err
	}
	return l.party.DB.Commit(changes...)
}

// Expire deletes the indexes that no access list needs any more.
func (l *Log) Expire(ctx context.Context) error {
	return l.index.timers.Fire(ctx, l.party.Clock(), lockName, func(t records.Timer) ([]records.Change, error) {
		return l.index.remove(t.Key)
	})
}

// pieceReader reads a table's file with one piece in memory.
type pieceReader struct {
	table Table
	next  int
	rest  bytes.Reader
}

func (r *pieceReader) Read(b []byte) (int, error) {
	for r.rest.Len() == 0 {
		if r.next == r.table.File.Count() {
			return 0, io.EOF
		}
		piece, err := r.table.Piece(r.next)
		if err != nil {
			return 0, err
		}
		r.rest.Reset(piece)
		r.next++
	}
	return r.rest.Read(b)
}
