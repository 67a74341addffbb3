package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc64"
	"strings"

	"go.etcd.io/bbolt"

	"xinqiao/crypto/gm"
	"xinqiao/ledger"
)

// Nothing else tells how many marks and records of a kind there are: a flipped bit
// in a page's header could take some away without a trace. So they are counted.
// What the ledger keeps counts itself.

// counted reports whether a bucket's records are counted.
func counted(bucket string) bool {
	return bucket == bucketMark || bucket == bucketShard || strings.HasPrefix(bucket, "kv-")
}

func countKey(bucket string) []byte { return []byte("count-" + bucket) }

func readCount(tx *bbolt.Tx, bucket string) (uint64, error) {
	sealed := in(tx, bucketMeta).Get(countKey(bucket))
	if sealed == nil {
		return 0, nil
	}
	b, err := open(bucketMeta, countKey(bucket), sealed)
	if err != nil || len(b) != 8 {
		return 0, fmt.Errorf("%w: the count of bucket %s", ErrCorrupt, bucket)
	}
	return binary.BigEndian.Uint64(b), nil
}

// recount changes the count of a bucket by one.
func recount(tx *bbolt.Tx, bucket string, by int) error {
	n, err := readCount(tx, bucket)
	if err != nil {
		return err
	}
	return put(tx, bucketMeta, countKey(bucket), be64(n+uint64(by)))
}

// putCounted is put for a bucket whose records are counted.
func putCounted(tx *bbolt.Tx, bucket string, key, value []byte) error {
	if in(tx, bucket).Get(key) == nil {
		if err := recount(tx, bucket, 1); err != nil {
			return err
		}
	}
	return put(tx, bucket, key, value)
}

// remove deletes a counted record, if it is there.
func remove(tx *bbolt.Tx, bucket string, key []byte) error {
	if in(tx, bucket).Get(key) == nil {
		return nil
	}
	if err := recount(tx, bucket, -1); err != nil {
		return err
	}
	return in(tx, bucket).Delete(key)
}

// Check reads every record of all files, and counts those of which nothing else
// knows how many there are. It returns a checksum over all of them, the same for
// stores that hold the same, whatever of it is in shards. What is damaged in the
// database poisons the store.
func (s *Store) Check() (sum uint64, err error) {
	s.sealing.Lock()
	defer s.sealing.Unlock()
	if err := s.recheck(); err != nil {
		return 0, err
	}
	if err := s.thin(s.run); err != nil { // or records would count twice
		return 0, err
	}
	h := crc64.New(crc64.MakeTable(crc64.ECMA))
	add := func(bucket string, key, value []byte) error {
		h.Reset()
		_, err := fmt.Fprintf(h, "%q %q %q\n", bucket, key, value)
		sum += h.Sum64() // in whatever order they come
		return err
	}
	for _, sh := range s.sealed() {
		if err := s.checkShard(sh, add); err != nil {
			return 0, err
		}
	}
	for _, bucket := range buckets() {
		if err := s.checkBucket(bucket, add); err != nil {
			return 0, fmt.Errorf("bucket %s: %w", bucket, err)
		}
	}
	return sum, nil
}

// checkShard leaves out the frame that reaches over the end, if it comes again behind it.
func (s *Store) checkShard(sh *shard, add func(bucket string, key, value []byte) error) error {
	return sh.each(func(bucket string, key, value []byte) error {
		if bucket == bucketFrame {
			if again, err := s.behind(sh, gm.Digest(key)); again || err != nil {
				return err
			}
		}
		return add(bucket, key, value)
	})
}

// behind reports whether a frame is in the shard after this one too, or in the database.
func (s *Store) behind(sh *shard, frame gm.Digest) (again bool, err error) {
	if all := s.sealed(); sh.number+1 < uint64(len(all)) {
		_, err = all[sh.number+1].frame(frame)
	} else {
		_, err = s.get(bucketFrame, frame[:])
	}
	if errors.Is(err, ledger.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// tilesOf returns how many tiles of the level in a tile's key a shard has.
func (s *Store) tilesOf(key []byte) uint64 {
	if len(key) != 9 {
		return 0
	}
	return shardHead{leaves: s.width}.tiles(int(key[0]))
}

func (s *Store) checkBucket(bucket string, add func(bucket string, key, value []byte) error) error {
	n, sealed := uint64(0), uint64(len(s.sealed()))
	err := s.each(bucket, func(key, value []byte) error {
		n++
		if bucket == bucketShard {
			return nil // where records are, not what they say
		}
		if inside := s.tilesOf(key); bucket == bucketTile && inside > 0 && binary.BigEndian.Uint64(key[1:]) < sealed*inside {
			return nil // a shard has it as well
		}
		return add(bucket, key, value)
	})
	if err != nil || !counted(bucket) {
		return err
	}
	return s.view(func(tx *bbolt.Tx) error {
		want, err := readCount(tx, bucket)
		if err == nil && n != want {
			err = fmt.Errorf("%w: %d records, %d were written", ErrCorrupt, n, want)
		}
		return err
	})
}
