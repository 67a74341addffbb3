// Package refused keeps the rows that a licence import did not issue. Each shows that its subject may have a licence
// which the vault lacks.
package refused

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
)

// A key is the item, a zero byte, and keyed tags of the subject, the serial number and the row. The subject's tag is
// zero if the row could be anybody's. The last two tags are the row's ID.
const tagSize = 8

// A Row is a row of a table, as far as it could be read. With Kind WithheldImport, it stands for all rows of the table.
type Row struct {
	Kind  exchange.WithheldKind `cbor:"1,keyasint"`
	Form  exchange.LicenceForm  `cbor:"2,keyasint"`
	Table string                `cbor:"3,keyasint,omitempty"`
	Line  int                   `cbor:"4,keyasint,omitempty"`
	Cause string                `cbor:"5,keyasint,omitempty"`
	Since int64                 `cbor:"6,keyasint"` // Unix ms
	// Digest identifies the table of an import.
	Digest string `cbor:"7,keyasint,omitempty"`
}

// Rows is a department's refused rows. It is safe for concurrent use.
type Rows struct {
	member *local.Member
	table  records.Table[Row]
}

// New declares the table.
func New(p *local.Member) *Rows {
	return &Rows{member: p, table: records.NewTable[Row](p.DB, "refusedrow", records.UntilDone, records.Kept)}
}

func itemPrefix(item exchange.Item) []byte { return append([]byte(item), 0) }

func anybodyPrefix(item exchange.Item) []byte {
	return append(itemPrefix(item), make([]byte, tagSize)...)
}

// extend returns a prefix followed by the tag of some texts.
func (r *Rows) extend(prefix []byte, texts ...string) ([]byte, error) {
	tag, err := r.member.Keys.LocalTag("refused row", []byte(strings.Join(texts, "\x00")))
	return slices.Concat(prefix, tag[:tagSize]), err
}

func (r *Rows) subjectPrefix(item exchange.Item, s exchange.Subject) ([]byte, error) {
	return r.extend(itemPrefix(item), string(item), local.SubjectKey(s))
}

// keyOf gives a row the same key each time that it is refused.
func (r *Rows) keyOf(row Row) (key []byte, err error) {
	f := row.Form
	key = anybodyPrefix(f.Item)
	if row.Kind == exchange.WithheldRow {
		if key, err = r.subjectPrefix(f.Item, f.Subject); err != nil {
			return nil, err
		}
	}
	if key, err = r.extend(key, f.Serial); err != nil {
		return nil, err
	}
	texts := []string{string(f.Item), local.SubjectKey(f.Subject), f.Replaces, row.Digest}
	if f.Serial == "" && row.Kind == exchange.WithheldUnidentified { // nothing else tells such rows apart
		for _, field := range f.Fields {
			texts = append(texts, field.Value)
		}
		if f.Fields == nil {
			texts = append(texts, row.Table, strconv.Itoa(row.Line))
		}
	}
	return r.extend(key, texts...)
}

func idOf(key []byte) string { return hex.EncodeToString(key[len(key)-2*tagSize:]) }

// Add stores rows in one transaction.
func (r *Rows) Add(rows ...Row) error {
	changes := make([]records.Change, len(rows))
	for i, row := range rows {
		key, err := r.keyOf(row)
		if err != nil {
			return err
		}
		row.Form.ValidFrom = time.Time{} // not needed, and they may be out of range
		row.Form.ValidTo = time.Time{}
		row.Since = r.member.Clock().UnixMilli()
		if changes[i], err = r.table.Set(key, row); err != nil {
			return err
		}
	}
	return r.member.DB.Commit(changes...)
}

// Remove deletes a row that Add has stored.
func (r *Rows) Remove(row Row) error {
	key, err := r.keyOf(row)
	if err != nil {
		return err
	}
	return r.table.Delete(key)
}

// has reports whether a key has the prefix.
func (r *Rows) has(prefix []byte) (found bool, err error) {
	err = r.table.Raw().EachFrom(prefix, func(key, _ []byte) error {
		found = bytes.HasPrefix(key, prefix)
		return records.ErrStop
	})
	return found, err
}

// each calls fn for the rows whose keys have the prefix.
func (r *Rows) each(prefix []byte, fn func(key []byte, row Row)) error {
	var keys [][]byte
	err := r.table.Raw().EachFrom(prefix, func(key, _ []byte) error {
		if !bytes.HasPrefix(key, prefix) {
			return records.ErrStop
		}
		keys = append(keys, bytes.Clone(key))
		return nil
	})
	for _, key := range keys {
		row, known, err := r.table.Get(key)
		if err != nil {
			return err
		}
		if known {
			fn(key, row)
		}
	}
	return err
}

// A Doubt is what the refused rows mean for one subject.
type Doubt struct {
	Missing  bool // the subject may have a licence that the vault lacks
	Replaced bool // a row would have replaced one that the vault has
}

// About returns the doubt about a subject's licences of an item.
func (r *Rows) About(item exchange.Item, s exchange.Subject) (d Doubt, err error) {
	if found, err := r.has(itemPrefix(item)); err != nil || !found {
		return d, err
	}
	if d.Missing, err = r.has(anybodyPrefix(item)); err != nil {
		return d, err
	}
	prefix, err := r.subjectPrefix(item, s)
	if err != nil {
		return d, err
	}
	err = r.each(prefix, func(_ []byte, row Row) {
		d.Missing = true
		d.Replaced = d.Replaced || row.Form.Replaces != ""
	})
	return d, err
}

// An Issued is a form that has led to a licence.
type Issued struct {
	Form exchange.LicenceForm
	New  bool // it was not issued before
	Sole bool // it has not expired, and its subject can have no other
}

// repairs reports whether the licence is what one of its subject's rows was meant to be.
func (l Issued) repairs(row exchange.LicenceForm) bool {
	if row.Serial == l.Form.Serial {
		return l.New || row.Replaces == l.Form.Replaces
	}
	return l.New && (l.Sole || slices.Equal(row.Fields, l.Form.Fields))
}

// Resolve deletes the rows that a licence repairs. A row without a usable number is recognised by its serial number.
func (r *Rows) Resolve(l Issued) error {
	f := l.Form
	if found, err := r.has(itemPrefix(f.Item)); err != nil || !found {
		return err
	}
	own, ownErr := r.subjectPrefix(f.Item, f.Subject)
	sameSerial, err := r.extend(anybodyPrefix(f.Item), f.Serial)
	if err := cmp.Or(ownErr, err); err != nil {
		return err
	}
	var changes []records.Change
	for _, prefix := range [][]byte{own, sameSerial} {
		err := r.each(prefix, func(key []byte, row Row) {
			// Repeating an old licence says nothing about a row that merely reuses its serial number.
			another := row.Kind == exchange.WithheldUnidentified && !l.New &&
				!slices.Equal(row.Form.Fields, f.Fields)
			if l.repairs(row.Form) && !another {
				changes = append(changes, r.table.Unset(key))
			}
		})
		if err != nil {
			return err
		}
	}
	if changes == nil {
		return nil
	}
	return r.member.DB.Commit(changes...)
}

// List returns all rows, by item, table and line.
func (r *Rows) List() (list []exchange.Withheld, err error) {
	err = r.each(nil, func(key []byte, row Row) {
		w := exchange.Withheld{ID: idOf(key), Kind: row.Kind, Item: row.Form.Item, Since: local.FromMillis(row.Since),
			Table: row.Table, Line: row.Line, Serial: row.Form.Serial, Cause: row.Cause}
		if row.Kind == exchange.WithheldRow {
			w.Subject = &row.Form.Subject
		}
		list = append(list, w)
	})
	slices.SortStableFunc(list, func(a, b exchange.Withheld) int {
		return cmp.Or(cmp.Compare(a.Item, b.Item), cmp.Compare(a.Table, b.Table), a.Line-b.Line)
	})
	return list, err
}

// Dismiss deletes rows that the owner says are no licences. It deletes none if an ID is unknown.
func (r *Rows) Dismiss(ids []string) error {
	keys, err := r.table.Keys()
	if err != nil {
		return err
	}
	byID := map[string][]records.Change{}
	for _, key := range keys {
		byID[idOf(key)] = append(byID[idOf(key)], r.table.Unset(key))
	}
	var changes []records.Change
	for _, id := range ids {
		if byID[id] == nil {
			return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "licence.Dismiss",
				Msg: "there is no refused row with this ID", Hint: "see xinqiao licence refused"}
		}
		changes = append(changes, byID[id]...)
	}
	return r.member.DB.Commit(changes...)
}
