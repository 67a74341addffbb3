package stamping

import (
	"encoding/binary"
	"errors"
	"fmt"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger/store"
	"xinqiao/ledger/timestamp"
)

// countKey has the number of stamps. Every other key is a stamp's number in 8 bytes.
const countKey = "count"

// stamps stores a node's stamps. They are not secret, so they are not encrypted and outlive every key.
type stamps struct {
	db     *records.DB
	table  records.Unencrypted[[]byte]
	engine gm.Engine
}

func newStamps(db *records.DB, e gm.Engine) stamps {
	table := records.NewPlain(db, store.KindTimestamp, records.Bytes[[]byte](), records.Indefinite, records.Kept)
	return stamps{db: db, table: table, engine: e}
}

func encodeNumber(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

func (s stamps) history() (timestamp.History, error) {
	h := timestamp.History{Engine: s.engine, Read: s.read}
	count, found, err := s.table.Get([]byte(countKey))
	if err != nil || !found {
		return h, err
	}
	if len(count) != 8 {
		return h, errors.New("the stored number of stamps is damaged")
	}
	h.Count = binary.BigEndian.Uint64(count)
	return h, nil
}

func (s stamps) read(number uint64) (r timestamp.Record, err error) {
	raw, _, err := s.table.Get(encodeNumber(number))
	if err != nil {
		return r, err
	}
	if err := canon.Unmarshal(raw, &r); err != nil {
		return r, fmt.Errorf("stored stamp %d is missing or damaged: %w", number, err)
	}
	return r, nil
}

func (s stamps) add(number uint64, r timestamp.Record) error {
	raw, err := canon.Marshal(r)
	if err != nil {
		return err
	}
	return s.db.Commit(s.table.Set(encodeNumber(number), raw), s.table.Set([]byte(countKey), encodeNumber(number+1)))
}
