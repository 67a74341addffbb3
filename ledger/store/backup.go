package store

import (
	"bytes"

	"go.etcd.io/bbolt"
)

// Snapshot calls fn for every record of all kinds as they are at one moment. fn owns
// its argument, and must not use the store.
//
// One read transaction is open meanwhile. Writers go on, but pages that they free are
// not used again until it ends: the file grows by what is written. So this is for a
// reader who does not tarry, and not for the ledger: what has been stored of that does
// not change, and is read by Leaves and Frame.
func (s *Store) Snapshot(fn func(Record) error) error {
	s.snapshots.RLock()
	defer s.snapshots.RUnlock()
	return s.view(func(tx *bbolt.Tx) error {
		for _, kind := range Kinds() {
			c := in(tx, bucketOf(kind)).Cursor()
			for k, v := c.First(); k != nil; k, v = c.Next() {
				value, err := openWhole(tx, bucketOf(kind), k, v)
				if err != nil {
					return err
				}
				if err := fn(Record{Kind: kind, Key: bytes.Clone(k), Value: value}); err != nil {
					return err
				}
			}
		}
		return nil
	})
}
