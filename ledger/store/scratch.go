package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"go.etcd.io/bbolt"

	"xinqiao/ledger"
)

// Scrub is ledger.ScrubWith for this store. It computes the state in a temporary file beside the database, which
// grows to the size of the stored state.
func (s *Store) Scrub(ctx context.Context, cfg ledger.Config) (sound uint64, err error) {
	path := s.path + ".scrub"
	// The store's lock excludes a second scrub, so an existing file is from one that was killed.
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, fmt.Errorf("%w: %w", ledger.ErrScratch, err)
	}
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true, NoGrowSync: true, NoFreelistSync: true,
		FreelistType: bbolt.FreelistMapType})
	if err != nil {
		return 0, fmt.Errorf("%w: %w", ledger.ErrScratch, err)
	}
	defer func() {
		if failed := errors.Join(db.Close(), os.Remove(path)); failed != nil && err == nil {
			err = fmt.Errorf("%w: %w", ledger.ErrScratch, failed)
		}
	}()
	return ledger.ScrubWith(ctx, cfg, scratch{db})
}

// scratch implements ledger.Scratch with a bucket for each table.
type scratch struct{ db *bbolt.DB }

func (s scratch) Put(list []ledger.Record) error {
	return s.db.Update(func(tx *bbolt.Tx) error {
		for _, r := range list {
			bucket, err := tx.CreateBucketIfNotExists([]byte(r.Table))
			if err == nil {
				err = bucket.Put(r.Key, r.Value)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func (s scratch) Record(t ledger.Table, key []byte) (value []byte, err error) {
	err = s.db.View(func(tx *bbolt.Tx) error {
		if bucket := tx.Bucket([]byte(t)); bucket != nil {
			value = bytes.Clone(bucket.Get(key))
		}
		if value == nil {
			return ledger.ErrNotFound
		}
		return nil
	})
	return value, err
}

func (s scratch) Records(t ledger.Table, fn func(key, value []byte) error) error {
	return s.db.View(func(tx *bbolt.Tx) error {
		if bucket := tx.Bucket([]byte(t)); bucket != nil {
			return bucket.ForEach(fn)
		}
		return nil
	})
}
