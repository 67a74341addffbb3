package delivery

import (
	"encoding/binary"
	"errors"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	search "xinqiao/ledger/index"
	"xinqiao/policy/misuse"
)

// maxParts is above the index of a largest table that consists of identifiers alone.
const maxParts = 512

// A sentPart is a part of an index with the table's counts. The rest of the summary would reveal the sender's watch
// list and its operators' families.
type sentPart struct {
	search.TablePart `cbor:"1,keyasint"`
	Rows             uint32 `cbor:"2,keyasint"`
	Children         uint32 `cbor:"3,keyasint"`
}

// Part returns an encoded part of an access's index for its other party, or nothing after the last.
func (l *Log) Part(holder exchange.Dept, entry ledger.ID, n uint32) ([]byte, error) {
	key := local.BodyKey(holder, entry)
	part, err := l.index.part(key, n)
	if part == nil {
		return nil, err
	}
	h, _, err := l.index.headers.Get(key)
	if err != nil || h.Unsent { // the index would reveal a roll that has not passed the gate
		return nil, err
	}
	return canon.Marshal(sentPart{TablePart: *part, Rows: uint32(h.Summary.Rows), Children: uint32(h.Summary.Children)})
}

// Recover stores the other party's index of a delivery, unless this node has one. fetch calls that party's Part.
func (l *Log) Recover(holder exchange.Dept, entry ledger.ID, fetch func(n uint32) ([]byte, error)) error {
	key := local.BodyKey(holder, entry)
	defer l.member.DB.Lock(lockName(key))()
	if _, found, err := l.index.headers.Get(key); found || err != nil {
		return err
	}
	people, err := fetchSet(fetch)
	if people == nil {
		return err
	}
	if _, erased, err := l.member.Ledger.Erased(holder, entry); erased || err != nil {
		return err
	}
	changes, err := l.index.store(key, people, l.member.Clock())
	if err != nil {
		return err
	}
	if people.summary.Children > 0 {
		changes = append(changes, l.unreported.Set(records.Timer{At: l.member.Clock(), Key: key}))
	}
	return l.member.DB.Commit(changes...)
}

// fetchSet returns nil if the other party has no index: a requester has none of a file that it never downloaded.
func fetchSet(fetch func(n uint32) ([]byte, error)) (*set, error) {
	var people *set
	for n := range uint32(maxParts) {
		raw, err := fetch(n)
		if err != nil {
			return nil, err
		}
		if len(raw) == 0 {
			return people, nil
		}
		var part sentPart
		if err := canon.Unmarshal(raw, &part); err != nil {
			return nil, err
		}
		if people == nil {
			people = &set{salt: part.Salt, partial: part.Partial, recovered: true,
				summary: misuse.Table{Rows: int(part.Rows), Children: int(part.Children)}}
		}
		if part.Salt != people.salt || len(part.Hashes)%8 != 0 || part.Children > part.Rows {
			return nil, errors.New("the parts of a table's index do not fit together")
		}
		for hash := range slices.Chunk(part.Hashes, 8) {
			people.hashes = append(people.hashes, binary.BigEndian.Uint64(hash))
		}
	}
	return nil, errors.New("a table's index has too many parts")
}
