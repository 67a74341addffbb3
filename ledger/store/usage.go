package store

import (
	"errors"
	"fmt"
	"time"

	"go.etcd.io/bbolt"
)

// UsedBytes returns the total size of the pages in use in a bbolt file that no process has open. The file itself
// grows in large steps and never shrinks.
func UsedBytes(path string) (used int64, err error) {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return 0, fmt.Errorf("open %s: %w", path, err)
	}
	err = db.View(func(tx *bbolt.Tx) error {
		stats := tx.Cursor().Bucket().Stats() // of the root bucket, which includes all others
		used = int64(stats.BranchAlloc + stats.LeafAlloc)
		return nil
	})
	return used, errors.Join(err, db.Close())
}
