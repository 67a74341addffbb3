package viewlog

import (
	"bytes"
	"context"
	"encoding/binary"
	"maps"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

const (
	// CopyWithin is how long after a shared entry a member may attach its record to it. Those who follow the ledger in
	// order, such as the syslog forwarder, wait that long for the record.
	CopyWithin = 15 * time.Second

	domainSalt = "xinqiao/view-salt/v1"
)

// A RecordFunc records a viewing of a subject, as [Recorder.Record] does.
type RecordFunc = func(ctx context.Context, v exchange.Viewing, subject string) error

// Shared returns a RecordFunc for viewings that author causes at many members. Each member stores its own record, but
// only author appends an entry. The others derive that entry from the same secret and time, and append one of their
// own unless their replica has it. index is called with author's entry when a record was attached to it.
func (r *Recorder) Shared(author exchange.Dept, secret []byte, begun time.Time, index func(ledger.Entry)) RecordFunc {
	return func(ctx context.Context, v exchange.Viewing, subject string) error {
		l, err := r.recordOf(v, subject)
		if err != nil {
			return err
		}
		if err := r.countRead(v.By); err != nil {
			return err
		}
		l.Salt = r.member.Engine.Sum(gm.Preimage(domainSalt, secret))
		common := l
		common.For = maps.Clone(l.For)
		common.For[exchange.LookedFor] = subject // a pseudonym must not leave its department
		public := r.commitTo(v, common)
		id := sharedID(begun, public.Body)

		_, tried, err := r.viewings.Get(r.keyOf(author, id))
		switch {
		case err != nil:
			return err
		case author != r.member.Self:
			if attached, err := r.attach(author, id, public, l, index); attached || err != nil {
				return err
			}
		case !tried: // a second entry with this id could conflict with the first
			return r.write(ctx, id, public, l)
		}
		_, err = r.recordView(ctx, v, &l)
		return err
	}
}

// attach stores a record under another member's entry. It reports false unless that entry is verified, says exactly
// what public says, and was still recent when the record had been indexed.
func (r *Recorder) attach(author exchange.Dept, id ledger.ID, public ledger.Viewing, l looked,
	index func(ledger.Entry)) (bool, error) {
	at, found, err := r.member.Ledger.Lookup(author, id)
	if err != nil || !found || at >= r.member.Ledger.Verified() {
		return false, err
	}
	leaf, entry, err := r.member.EntryAt(at)
	if err != nil {
		return false, err
	}
	recent := func() bool { return r.member.Clock().Sub(leaf.At()) < CopyWithin }
	if leaf.Result != ledger.Committed || entry.View == nil || *entry.View != public || !recent() {
		return false, nil
	}
	if err := r.store(author, id, l); err != nil {
		return false, err
	}
	index(entry)
	return recent(), nil
}

// sharedID returns a UUIDv7 that takes its random bits from a commitment.
func sharedID(begun time.Time, commitment gm.Digest) (id ledger.ID) {
	binary.BigEndian.PutUint64(id[:], uint64(begun.UnixMilli())<<16)
	copy(id[6:], commitment[6:])
	id[6] = id[6]&0x0f | 0x70 // version
	id[8] = id[8]&0x3f | 0x80 // variant
	return id
}

// IsShared reports whether other members than its author may have a record of an entry.
func IsShared(e ledger.Entry) bool {
	return e.View != nil && bytes.HasPrefix(e.View.Body[9:], e.ID[9:])
}

// keyOf returns the key of a record. Ids are unique only to their author, so another member's name follows its id.
func (r *Recorder) keyOf(author exchange.Dept, id ledger.ID) []byte {
	if author == r.member.Self {
		return id[:]
	}
	return append(id[:], author...)
}

// commitTo returns the public part of a viewing.
func (r *Recorder) commitTo(v exchange.Viewing, l looked) ledger.Viewing {
	return ledger.Viewing{Action: v.Action, Rows: uint32(v.Entries),
		Body: gm.Commit(r.member.Engine, ledger.DomainView, l.Salt[:], canon.MustMarshal(l))}
}
