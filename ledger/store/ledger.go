package store

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.etcd.io/bbolt"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/ledger"
)

var _ ledger.Storage = (*Store)(nil)

// Names of buckets, and of keys in meta and mark.
const (
	bucketMeta  = "meta"
	bucketLeaf  = "leaf"
	bucketFrame = "frame"
	bucketMark  = "mark"
	bucketTile  = "tile"
	bucketShard = "shard"

	keyPosition   = "position"
	keyCheckpoint = "checkpoint"
	keyCosigned   = "cosigned"
	prefixLast    = "last/"
)

func tableOf(t ledger.Table) string { return "state-" + string(t) }

func readPosition(meta *bbolt.Bucket) (p ledger.Position, err error) {
	b := meta.Get([]byte(keyPosition))
	if b == nil {
		return p, nil
	}
	b, err = open(bucketMeta, []byte(keyPosition), b)
	if err != nil || len(b) != 32 {
		return p, fmt.Errorf("%w: position", ErrCorrupt)
	}
	n := func(i int) uint64 { return binary.BigEndian.Uint64(b[8*i:]) }
	return ledger.Position{Applied: n(0), Leaves: n(1), Time: int64(n(2)), Witnessed: int64(n(3))}, nil
}

func encodePosition(p ledger.Position) []byte {
	return slices.Concat(be64(p.Applied), be64(p.Leaves), be64(uint64(p.Time)), be64(uint64(p.Witnessed)))
}

// Position implements ledger.Storage.
func (s *Store) Position() (ledger.Position, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.position, s.failed
}

// Flush writes everything in one durable transaction. A Flush that does not
// continue what is stored is errOrder and writes nothing: a gap or a rewritten leaf
// must never reach the disk.
func (s *Store) Flush(f ledger.Flush) error {
	frames := make(map[gm.Digest][]byte, len(f.Frames))
	for hash, record := range f.Frames {
		b, err := canon.Marshal(record)
		if err != nil {
			return fmt.Errorf("flush: %w", err)
		}
		frames[hash] = b
	}
	return s.do(&write{
		check: func(tx *bbolt.Tx) error {
			at, err := readPosition(in(tx, bucketMeta))
			switch {
			case err != nil:
				return err
			case f.First != at.Leaves || f.Position.Leaves != f.First+uint64(len(f.Leaves)):
				return fmt.Errorf("flush of leaves %d to %d with %d stored: %w", f.First, f.Position.Leaves, at.Leaves, errOrder)
			case f.Applied < at.Applied || f.Time < at.Time || f.Witnessed < at.Witnessed:
				return fmt.Errorf("flush at position %d after %d: %w", f.Applied, at.Applied, errOrder)
			}
			return nil
		},
		apply: func(tx *bbolt.Tx) error {
			for hash, b := range frames {
				if err := put(tx, bucketFrame, hash[:], b); err != nil {
					return err
				}
			}
			return errors.Join(putLeaves(tx, f), putState(tx, f))
		},
	})
}

func putLeaves(tx *bbolt.Tx, f ledger.Flush) error {
	leaves := newWriter(tx, bucketLeaf)
	for i, leaf := range f.Leaves {
		if err := leaves.put(be64(f.First+uint64(i)), leaf); err != nil {
			return err
		}
	}
	for _, t := range f.Tiles {
		if err := put(tx, bucketTile, tileKey(t.Level, t.Index), t.Bytes); err != nil {
			return err
		}
	}
	return nil
}

func putState(tx *bbolt.Tx, f ledger.Flush) error {
	tables := map[ledger.Table]bucketWriter{}
	for _, r := range f.Records {
		table, opened := tables[r.Table]
		if !opened {
			table = newWriter(tx, tableOf(r.Table))
			tables[r.Table] = table
		}
		if err := table.put(r.Key, r.Value); err != nil {
			return err
		}
	}
	return put(tx, bucketMeta, []byte(keyPosition), encodePosition(f.Position))
}

func tileKey(level int, index uint64) []byte { return append([]byte{byte(level)}, be64(index)...) }

// Tile implements merkle.Tiles.
func (s *Store) Tile(level int, index uint64) ([]byte, error) {
	b, err := s.get(bucketTile, tileKey(level, index))
	if !errors.Is(err, ledger.ErrNotFound) || (shardHead{leaves: s.width}).tiles(level) == 0 {
		return b, err
	}
	sh, shErr := s.shardOf(index << (tileBits * (level + 1)))
	if sh == nil {
		return nil, cmp.Or(shErr, err)
	}
	return sh.tile(level, index)
}

// Record implements ledger.Storage.
func (s *Store) Record(t ledger.Table, key []byte) ([]byte, error) { return s.get(tableOf(t), key) }

// RecordsOf implements ledger.Storage.
func (s *Store) RecordsOf(t ledger.Table, keys [][]byte) ([][]byte, error) {
	values := make([][]byte, len(keys))
	return values, s.view(func(tx *bbolt.Tx) (err error) {
		if s.lacks(tx, tableOf(t)) {
			return nil
		}
		bucket := in(tx, tableOf(t))
		for i, key := range keys {
			if sealed := bucket.Get(key); sealed != nil {
				if values[i], err = open(tableOf(t), key, sealed); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// Records implements ledger.Storage. fn may use the store; what is written
// meanwhile may or may not be seen.
func (s *Store) Records(t ledger.Table, fn func(key, value []byte) error) error {
	return s.each(tableOf(t), fn)
}

// leafChunk bounds how many leaves one read transaction covers: a long one
// keeps old pages from being used again.
const leafChunk = 1024

// Leaves implements ledger.Storage. fn may use the store. A leaf that is missing or
// damaged in the database poisons the store; in a shard it is ErrCorrupt and no more.
func (s *Store) Leaves(from, to uint64, fn func(index uint64, leaf []byte) error) error {
	for from < to {
		chunk, err := s.leaves(from, min(to, from+leafChunk))
		if err != nil {
			return fmt.Errorf("read leaves from %d: %w", from, err)
		}
		for _, leaf := range chunk {
			if err := fn(from, leaf); err != nil {
				return err
			}
			from++
		}
	}
	return s.Err()
}

// leaves returns the first leaves of a range, at least one.
func (s *Store) leaves(from, to uint64) (out [][]byte, err error) {
	sh, err := s.shardOf(from)
	if err != nil {
		return nil, err
	}
	if sh != nil {
		if sh.kept == sh.leaves && to-from > 1 { // a pruned shard is not read in order
			sh = sh.buffered()
		}
		for ; from < min(to, sh.end()); from++ {
			leaf, err := s.sealedLeaf(sh, from)
			if errors.Is(err, ledger.ErrArchived) && len(out) > 0 {
				return out, nil // the caller comes back for it
			}
			if err != nil {
				return nil, err
			}
			out = append(out, leaf)
		}
		return out, nil
	}
	err = s.view(func(tx *bbolt.Tx) error {
		bucket := in(tx, bucketLeaf)
		for i := from; i < to; i++ {
			key := be64(i)
			sealed := bucket.Get(key)
			if sealed == nil {
				return s.gone(i)
			}
			leaf, err := open(bucketLeaf, key, sealed)
			if err != nil {
				return fmt.Errorf("leaf %d: %w", i, err)
			}
			out = append(out, leaf)
		}
		return nil
	})
	if errors.Is(err, errMoved) {
		return s.leaves(from, to)
	}
	return out, err
}

// errMoved: a leaf has moved into a shard since it was looked for there.
var errMoved = errors.New("the leaf is in a shard by now")

// gone says what it means that a leaf is not in the database.
func (s *Store) gone(leaf uint64) error {
	if sh, err := s.shardOf(leaf); sh != nil || err != nil {
		return errors.Join(err, errMoved)
	}
	return fmt.Errorf("leaf %d is missing: %w", leaf, ErrCorrupt)
}

// Leaf returns the bytes of a stored leaf, or ledger.ErrNotFound.
func (s *Store) Leaf(index uint64) ([]byte, error) {
	b, err := s.get(bucketLeaf, be64(index))
	if !errors.Is(err, ledger.ErrNotFound) {
		return b, err
	}
	sh, shErr := s.shardOf(index)
	if sh == nil {
		return nil, cmp.Or(shErr, err)
	}
	return s.sealedLeaf(sh, index)
}

// Frame returns the encoded FrameRecord of a stored frame, or ledger.ErrNotFound.
func (s *Store) Frame(hash gm.Digest) ([]byte, error) {
	b, err := s.get(bucketFrame, hash[:])
	if errors.Is(err, ledger.ErrNotFound) {
		return s.sealedFrame(hash)
	}
	return b, err
}

// PutCheckpoint keeps the newest checkpoint that a quorum has cosigned; one of
// a smaller tree than the one kept changes nothing.
func (s *Store) PutCheckpoint(size uint64, note []byte, absent ...string) error {
	value := append(be64(size), note...)
	err := s.do(&write{apply: func(tx *bbolt.Tx) error {
		have, replaced, err := readMark(tx, keyCheckpoint)
		if err != nil || have > size {
			return err
		}
		for _, name := range absent {
			if err := putCounted(tx, bucketMark, []byte(prefixLast+name), append(be64(have), replaced...)); err != nil {
				return err
			}
		}
		return putCounted(tx, bucketMark, []byte(keyCheckpoint), value)
	}})
	if err == nil {
		s.sealSoon(size)
	}
	return err
}

// Checkpoint returns the checkpoint kept; size 0 when there is none.
func (s *Store) Checkpoint() (size uint64, note []byte, err error) {
	err = s.view(func(tx *bbolt.Tx) (err error) {
		size, note, err = readMark(tx, keyCheckpoint)
		return err
	})
	return size, note, err
}

// LastCheckpoints implements ledger.Storage.
func (s *Store) LastCheckpoints() (map[string][]byte, error) {
	notes := map[string][]byte{}
	err := s.view(func(tx *bbolt.Tx) error {
		return in(tx, bucketMark).ForEach(func(key, _ []byte) (err error) {
			if name, ok := strings.CutPrefix(string(key), prefixLast); ok {
				_, notes[name], err = readMark(tx, string(key))
			}
			return err
		})
	})
	return notes, err
}

// PutCosigned records that this node is about to cosign. A smaller tree than
// was recorded, or another root at the same size, is errOrder: this node would
// be convicted of two histories.
func (s *Store) PutCosigned(size uint64, root gm.Digest) error {
	value := append(be64(size), root[:]...)
	return s.do(&write{
		check: func(tx *bbolt.Tx) error {
			have, was, err := readMark(tx, keyCosigned)
			if err != nil {
				return err
			}
			if size < have || size == have && was != nil && gm.Digest(was) != root {
				return fmt.Errorf("cosign size %d after %d: %w", size, have, errOrder)
			}
			return nil
		},
		apply: func(tx *bbolt.Tx) error {
			return putCounted(tx, bucketMark, []byte(keyCosigned), value)
		},
	})
}

// Cosigned returns what PutCosigned last recorded; size 0 when nothing was.
func (s *Store) Cosigned() (size uint64, root gm.Digest, err error) {
	err = s.view(func(tx *bbolt.Tx) error {
		n, rest, err := readMark(tx, keyCosigned)
		if err == nil && rest != nil {
			size, root = n, gm.Digest(rest)
		}
		return err
	})
	return size, root, err
}

// readMark returns a mark's size and the rest of its value, nil when there is none.
func readMark(tx *bbolt.Tx, key string) (size uint64, rest []byte, err error) {
	sealed := in(tx, bucketMark).Get([]byte(key))
	if sealed == nil {
		return 0, nil, nil
	}
	b, err := open(bucketMark, []byte(key), sealed)
	if err == nil && (len(b) < 8 || key == keyCosigned && len(b) != 8+gm.HashSize) {
		err = fmt.Errorf("%w: mark %s", ErrCorrupt, key)
	}
	if err != nil {
		return 0, nil, err
	}
	return binary.BigEndian.Uint64(b), b[8:], nil
}

func (s *Store) get(bucket string, key []byte) (value []byte, err error) {
	return value, s.view(func(tx *bbolt.Tx) error {
		if s.lacks(tx, bucket) {
			return ledger.ErrNotFound
		}
		sealed := in(tx, bucket).Get(key)
		if sealed == nil {
			return ledger.ErrNotFound
		}
		value, err = openWhole(tx, bucket, key, sealed)
		return err
	})
}

func be64(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }
