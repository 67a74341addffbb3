//go:build long && !race

package store

import (
	"errors"
	"testing"

	"go.etcd.io/bbolt"
)

// TestLargeShards have tiles of two levels.
func TestLargeShards(t *testing.T) {
	t.Parallel()
	const width = small * small
	s := opened(t, file(t), Options{ShardLeaves: width})
	all := history(t, width+300, 2)
	flushAll(t, s, all)
	if err := errors.Join(s.PutCheckpoint(width, nil), s.Seal(t.Context())); err != nil {
		t.Fatal(err)
	}
	if s.Stats().Sealed != width {
		t.Errorf("%+v", s.Stats())
	}
	same(t, s, all)
	if err := s.view(func(tx *bbolt.Tx) error {
		if n := in(tx, bucketTile).Stats().KeyN; n != 2 {
			t.Errorf("%d tiles are left in the database, want that above the shard's and that behind it", n)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}
