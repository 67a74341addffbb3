// Package disputed withholds a field that its holder has reported as corrected, until the source shows another value
// or the owner confirms the present one.
package disputed

import (
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// A key is a keyed tag of the item and the subject, a hash of the field, and the correction's ID. The first two are
// as long as the value of a lifecycle.Mark, so that a mark has the whole key.
const (
	tagSize = 6
	idAt    = 8
)

// A Query selects the rows that a response was made from.
type Query struct {
	Item    exchange.Item    `cbor:"1,keyasint,omitempty"`
	Subject exchange.Subject `cbor:"2,keyasint,omitzero"`
	Name    string           `cbor:"3,keyasint,omitempty"` // some sources find records by it
	Params  exchange.Params  `cbor:"4,keyasint,omitempty"`
	Field   exchange.Field   `cbor:"5,keyasint,omitempty"` // empty if a record or row is missing
	// Row has values of the disputed row, if the request names one.
	Row map[exchange.Field]string `cbor:"6,keyasint,omitempty"`
}

// A Case is one disputed field of one subject.
type Case struct {
	Query    Query     `cbor:"1,keyasint"`
	Wrong    *Snapshot `cbor:"2,keyasint,omitempty"` // nil until the source could be read
	Proposed string    `cbor:"3,keyasint,omitempty"`
	// Counted is set if the requester only had the rows counted, so that a further row changes what it received.
	Counted bool      `cbor:"4,keyasint,omitempty"`
	Access  ledger.ID `cbor:"5,keyasint,omitzero"` // zero once it is erased, or if a restore has lost it
	Since   int64     `cbor:"6,keyasint"`          // Unix ms
}

// Fields is a holder's withheld fields. It is safe for concurrent use.
type Fields struct {
	member *local.Member
	source Source
	cases  records.Table[Case]
	ended  records.Unencrypted[struct{}] // by correction ID, so that no case is opened twice
	wake   chan struct{}
}

// New declares the tables.
func New(p *local.Member, source Source) *Fields {
	return &Fields{member: p, source: source, wake: make(chan struct{}, 1),
		cases: records.NewTable[Case](p.DB, "disputed", records.UntilDone, records.Emptied),
		ended: records.NewPlain(p.DB, "undisputed", records.Empty(), records.Indefinite, records.Kept)}
}

func (f *Fields) subjectTag(item exchange.Item, s exchange.Subject) ([]byte, error) {
	tag, err := f.member.Keys.LocalTag("disputed", []byte(string(item)+"\x00"+local.SubjectKey(s)))
	return tag[:tagSize], err
}

func fieldHash(field exchange.Field) []byte {
	return binary.BigEndian.AppendUint16(nil, uint16(crc32.ChecksumIEEE([]byte(field))))
}

func (f *Fields) keyOf(id ledger.ID, q Query) ([]byte, error) {
	tag, err := f.subjectTag(q.Item, q.Subject)
	return slices.Concat(tag, fieldHash(q.Field), id[:]), err
}

func idOf(key []byte) ledger.ID { return ledger.ID(key[idAt:]) }

// Open withholds the field of a correction, unless the source has been corrected already. It puts a mark on the ledger,
// from which a restored node opens the case again.
func (f *Fields) Open(ctx context.Context, id ledger.ID, c Case) error {
	key, err := f.keyOf(id, c.Query)
	if err != nil {
		return err
	}
	switch now, ok := f.glance(ctx, c.Query); {
	case ok && now.corrects(c):
		return f.end(ctx, key)
	case ok && c.Wrong == nil:
		c.Wrong = &now.Snapshot
	}
	if err := f.member.Mark(ctx, markOf(openTopic, key)); err != nil {
		return err
	}
	return f.open(key, c)
}

// Reopen withholds the field of a correction that is already answered, unless its case has ended. It is idempotent.
func (f *Fields) Reopen(id ledger.ID, c Case) error {
	key, err := f.keyOf(id, c.Query)
	if err != nil {
		return err
	}
	defer f.Wake()
	return f.open(key, c)
}

// open replaces a stored case only if that lacks its access.
func (f *Fields) open(key []byte, c Case) error {
	defer f.lock(key)()
	_, ended, endedErr := f.ended.Get(key[idAt:])
	stored, known, err := f.cases.Get(key)
	if err := errors.Join(endedErr, err); err != nil || ended {
		return err
	}
	if known && (!stored.Access.IsZero() || c.Access.IsZero()) {
		return nil
	}
	return f.cases.Put(key, c)
}

func (f *Fields) lock(key []byte) (unlock func()) {
	return f.member.DB.Lock("disputed\x00" + string(key))
}

// update changes a case, unless it has ended.
func (f *Fields) update(key []byte, change func(*Case)) error {
	defer f.lock(key)()
	c, known, err := f.cases.Get(key)
	if err != nil || !known {
		return err
	}
	change(&c)
	return f.cases.Put(key, c)
}

// end serves the field again. The mark keeps a restore from withholding it once more.
func (f *Fields) end(ctx context.Context, key []byte) error {
	if err := f.member.Mark(ctx, markOf(endTopic, key)); err != nil {
		return err
	}
	return f.forget(key)
}

func (f *Fields) forget(key []byte) error {
	defer f.lock(key)()
	return f.member.DB.Commit(f.cases.Unset(key), f.ended.Set(key[idAt:], struct{}{}))
}

// each calls fn for every open case, and continues past a failure.
func (f *Fields) each(fn func(key []byte, c Case) error) error {
	keys, err := f.cases.Keys()
	errs := []error{err}
	for _, key := range keys {
		c, known, err := f.cases.Get(key)
		if known && err == nil {
			err = fn(key, c)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// List returns the open cases.
func (f *Fields) List() (list []exchange.Withheld, err error) {
	err = f.each(func(key []byte, c Case) error {
		w := exchange.Withheld{ID: idOf(key).String(), Kind: exchange.WithheldCorrection, Item: c.Query.Item,
			Field: c.Query.Field, Proposed: c.Proposed, Since: local.FromMillis(c.Since)}
		if c.Query.Subject.ID != "" {
			w.Subject = &c.Query.Subject
		}
		list = append(list, w)
		return nil
	})
	return list, err
}

// Confirm ends a correction's case, because the owner says that the source's present value is right.
func (f *Fields) Confirm(ctx context.Context, correction string) error {
	keys, err := f.cases.Keys()
	if err != nil {
		return err
	}
	at := slices.IndexFunc(keys, func(key []byte) bool { return idOf(key).String() == correction })
	if at < 0 {
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "correction.Confirm",
			Msg: "this correction withholds nothing", Hint: "see xinqiao correction list --withheld"}
	}
	return f.end(ctx, keys[at])
}

func markOf(topic string, key []byte) lifecycle.Mark {
	return lifecycle.Mark{Topic: topic, ID: idOf(key), Value: int64(binary.BigEndian.Uint64(key))}
}

func keyIn(m lifecycle.Mark) []byte {
	return append(binary.BigEndian.AppendUint64(nil, uint64(m.Value)), m.ID[:]...)
}
