// Package delivery checks delivered tables, and remembers whose rows each contained.
//
// A delivery is one access about an area, so no person's tag leads to its entry. Both parties therefore keep an
// encrypted index of the people in it, from which they answer for a person's access list and officers' searches.
// The roll of a match and its result are indexed in the same way.
package delivery

import (
	"bytes"
	"context"
	"errors"
	"io"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/tablefile"
	"xinqiao/ledger"
	search "xinqiao/ledger/index"
	"xinqiao/policy/misuse"
)

// A Table is a file with its description.
type Table struct {
	Spec     exchange.TableSpec
	Manifest exchange.Manifest
	File     exchange.Part
	// Piece returns a verified piece of File.
	Piece func(n int) ([]byte, error)
	// Operator has requested the table. Accept sets it.
	Operator exchange.Operator
}

// A Log keeps a department's records of the tables that it has delivered and received. It is safe for concurrent use.
type Log struct {
	member *local.Member
	index  *index
	last   records.Table[lastDeliveries] // by a keyed tag of recipient and item

	// screen is optional; see ScreenWith. A pointer keeps Log comparable, as it was released.
	screen     *func(exchange.Operator) func(*misuse.Table, string)
	unreported *records.Timers // see Report
}

// lastDeliveries names two entries, because the newer one is stored before it is committed and may never be.
type lastDeliveries struct {
	Prepared  ledger.ID `cbor:"1,keyasint"`
	Committed ledger.ID `cbor:"2,keyasint"`
}

// New returns a Log and declares its tables.
func New(p *local.Member) *Log {
	x := newIndex(p.DB, p.Engine)
	return &Log{member: p, index: x, unreported: records.NewTimers("deliveryflag", x.headers, nil),
		last: records.NewTable[lastDeliveries](p.DB, "deliverylast", records.Indefinite, records.Kept)}
}

// Prepare checks a table that this department is about to deliver with an entry, and sets Manifest.Previous. The
// caller commits the changes with the response.
func (l *Log) Prepare(t *Table, to exchange.Dept, item exchange.Item, entry ledger.ID) ([]records.Change, error) {
	key, err := l.member.Keys.LocalTag("delivery", []byte(string(to)+"\x00"+string(item)))
	if err != nil {
		return nil, err
	}
	last, _, err := l.last.Get(key[:])
	if err != nil {
		return nil, err
	}
	if _, ok, err := l.committed(l.member.Self, last.Prepared); err != nil {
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
	changes, err := l.check(*t, to, local.BodyKey(l.member.Self, entry))
	return append(changes, chained), err
}

// Accept checks and indexes a received table, unless that was done before. Call it before any of the file is handed on.
func (l *Log) Accept(t Table, holder exchange.Dept, entry ledger.ID) error {
	const op = "broker.Copy"
	key := local.BodyKey(holder, entry)
	defer l.member.DB.Lock(lockName(key))()
	if known, err := l.index.has(key); known || err != nil {
		return err
	}
	operator, err := l.operatorOf(holder, entry)
	if err != nil {
		return err
	}
	t.Operator = operator
	changes, err := l.check(t, l.member.Self, key)
	if errors.Is(err, tablefile.ErrMismatch) {
		return &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeMaterial, Op: op, Msg: err.Error(),
			Hint: "the table was discarded; notify the operators of this node and the holder's"}
	} else if err != nil {
		return err
	}
	if err := l.member.RefuseErased(op, holder, entry); err != nil {
		return err
	}
	return l.member.DB.Commit(changes...)
}

func lockName(key []byte) string { return "delivery\x00" + string(key) }

// check reads the whole table, and returns the changes that store its index.
func (l *Log) check(t Table, requester exchange.Dept, key []byte) ([]records.Change, error) {
	if requester != l.member.Self {
		t.Operator = "" // the ID may also be that of one of this department's operators
	}
	people := l.index.newSet()
	addRow, err := l.collector(people, t.Operator)
	if err != nil {
		return nil, err
	}
	if err := tablefile.Check(&pieceReader{table: t}, t.Spec, t.Manifest, l.member.Population, addRow); err != nil {
		return nil, err
	}
	// An index of the person column alone has no more buckets than this one, which therefore overwrites it.
	return l.store(key, people)
}

// store returns the changes that keep an index, and have Report pass on its summary.
func (l *Log) store(key []byte, people *set) ([]records.Change, error) {
	now := l.member.Clock()
	changes, err := l.index.store(key, people, now)
	return append(changes, l.unreported.Set(records.Timer{At: now, Key: key})), err
}

// About returns the ledger indices of the deliveries that have one of a subject's normalize.MentionKeys.
func (l *Log) About(ctx context.Context, identifiers []string) (indices []uint64, err error) {
	keys, err := l.index.find(ctx, identifiers)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		if at, ok, err := l.committed(splitKey(key)); err != nil {
			return nil, err
		} else if ok {
			indices = append(indices, at)
		}
	}
	return indices, nil
}

// splitKey is the inverse of local.BodyKey.
func splitKey(key []byte) (holder exchange.Dept, entry ledger.ID) {
	n := copy(entry[:], key)
	return exchange.Dept(key[n:]), entry
}

// Disclose returns the index of an access for the sharing authority, or nothing if it has none.
func (l *Log) Disclose(holder exchange.Dept, entry ledger.ID) ([]search.TablePart, error) {
	key := local.BodyKey(holder, entry)
	defer l.member.DB.Lock(lockName(key))()
	return l.index.parts(key)
}

// committed returns the ledger index of an entry, and whether it was committed.
func (l *Log) committed(holder exchange.Dept, id ledger.ID) (index uint64, ok bool, err error) {
	if index, ok, err = l.member.Ledger.Lookup(holder, id); !ok || err != nil {
		return 0, false, err
	}
	leaf, _, err := l.member.EntryAt(index)
	return index, leaf.Result == ledger.Committed, err
}

// Erase deletes the index of an access, if it is a delivery.
func (l *Log) Erase(holder exchange.Dept, entry ledger.ID) error {
	key := local.BodyKey(holder, entry)
	defer l.member.DB.Lock(lockName(key))()
	changes, err := l.index.remove(key)
	if err != nil || len(changes) == 0 {
		return err
	}
	return l.member.DB.Commit(changes...)
}

// Expire deletes the indexes that no access list needs any more.
func (l *Log) Expire(ctx context.Context) error {
	return l.index.timers.Fire(ctx, l.member.Clock(), lockName, func(t records.Timer) ([]records.Change, error) {
		h, _, err := l.index.headers.Get(t.Key)
		if err != nil || l.member.Clock().Before(h.expires()) { // the timer of an index that Accept has replaced
			return nil, err
		}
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
