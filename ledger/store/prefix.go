package store

import (
	"bytes"

	"xinqiao/ledger"
)

// RecordsWithPrefix is Records for the keys that start with prefix. It seeks to the first of them.
func (s *Store) RecordsWithPrefix(t ledger.Table, prefix []byte, fn func(key, value []byte) error) error {
	for from, limit := prefix, eachFirst; ; limit = min(4*limit, eachRecords) {
		part, more, err := s.part(tableOf(t), from, limit)
		if err != nil {
			return err
		}
		for _, r := range part {
			if !bytes.HasPrefix(r.Key, prefix) {
				return s.Err()
			}
			if err := fn(r.Key, r.Value); err != nil {
				return err
			}
		}
		if !more {
			return s.Err()
		}
		from = append(bytes.Clone(part[len(part)-1].Key), 0)
	}
}
