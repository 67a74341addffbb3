package store

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"xinqiao/crypto/gm"
	"xinqiao/ledger"
	"xinqiao/ledger/durable"
	"xinqiao/ledger/merkle"
)

// defaultShard is how many leaves a shard has unless Options say otherwise.
const defaultShard = 1 << 20

// sealRetry is how long the store waits after it could not write a shard.
const sealRetry = 10 * time.Minute

// errNoRoom: a shard needs more room than is free. The rest belongs to the database,
// which cannot go on without.
var errNoRoom = errors.New("too little room on the disk for another shard")

func (s *Store) shardPath(number uint64) string { return fmt.Sprintf("%s.%05d.shard", s.path, number) }

// openShards takes up the shards that the database has a record of, and drops what a
// crash has left of another. One that cannot be opened keeps the store from nothing:
// reading from it fails.
func (s *Store) openShards() error {
	err := s.each(bucketShard, func(key, value []byte) error {
		if len(key) != 8 || len(value) != 8+gm.HashSize || binary.BigEndian.Uint64(key) != uint64(len(s.shards)) {
			return fmt.Errorf("%w: the record of shard %d", ErrCorrupt, len(s.shards))
		}
		head := shardHead{number: uint64(len(s.shards)), leaves: binary.BigEndian.Uint64(value), root: gm.Digest(value[8:])}
		if checkWidth(head.leaves) != nil || len(s.shards) > 0 && head.leaves != s.width {
			return fmt.Errorf("%w: the record of shard %d", ErrCorrupt, head.number)
		}
		s.width = head.leaves
		s.shards = append(s.shards, s.openShard(head))
		return nil
	})
	if err != nil {
		return err
	}
	next := uint64(len(s.shards))
	for number := range next + 1 {
		if err := s.removeLeftover(s.shardPath(number) + ".new"); err != nil {
			return err
		}
	}
	first, found, err := s.firstLeaf()
	if err != nil {
		return err
	}
	if s.position.Leaves > next*s.width && (!found || first > next*s.width) {
		return fmt.Errorf("%w: leaf %d is neither in the database nor in a shard", ErrCorrupt, next*s.width)
	}
	s.thinning = found && first < next*s.width
	return s.removeLeftover(s.shardPath(next)) // its leaves are still in the database
}

func (s *Store) removeLeftover(path string) error {
	if s.readOnly {
		return nil
	}
	return removeFile(path)
}

func removeFile(path string) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// openShard opens the file of a shard that the database knows.
func (s *Store) openShard(known shardHead) *shard {
	sh, err := openShardFile(s.shardPath(known.number))
	if err == nil && (sh.number != known.number || sh.leaves != known.leaves || sh.root != known.root) {
		err = fmt.Errorf("%w: it is another shard than was sealed", ErrCorrupt)
	}
	if err != nil {
		return &shard{shardHead: known, file: sh.file, broken: fmt.Errorf("shard %d: %w", known.number, err)}
	}
	return sh
}

// openShardFile returns a shard without anything but an open file, or none, when there
// is an error.
func openShardFile(path string) (*shard, error) {
	f, err := os.Open(path)
	if err != nil {
		return &shard{}, fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	fi, err := f.Stat()
	if err != nil {
		return &shard{file: f}, err
	}
	sh, err := openShard(f, fi.Size())
	if err != nil {
		return &shard{file: f}, err
	}
	return sh, nil
}

// firstLeaf returns the index of the first leaf in the database, and whether there is one.
func (s *Store) firstLeaf() (index uint64, found bool, err error) {
	err = s.view(func(tx *bbolt.Tx) error {
		key, _ := in(tx, bucketLeaf).Cursor().First()
		if found = key != nil; found && len(key) != 8 {
			return fmt.Errorf("%w: the key of a leaf", ErrCorrupt)
		}
		if found {
			index = binary.BigEndian.Uint64(key)
		}
		return nil
	})
	return index, found, err
}

// sealSoon seals in the background what may be sealed, unless somebody is at it. The
// caller says how many leaves a quorum has cosigned.
func (s *Store) sealSoon(cosigned uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	due := min(cosigned, s.position.Leaves) >= uint64(len(s.shards)+1)*s.width || s.thinning
	if !due || s.busy || s.failed != nil || s.run.Err() != nil || !s.sealFailed.IsZero() && time.Since(s.sealFailed) < sealRetry {
		return
	}
	s.busy = true
	s.wg.Go(func() {
		err := s.Seal(s.run)
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.busy, s.sealErr, s.sealFailed = false, err, (time.Time{}); err != nil {
			s.sealFailed = time.Now() // a duration is measured, not a time told
		}
	})
}

// Seal writes every range of leaves that is complete and below the newest cosigned
// checkpoint into a shard of its own, and takes what is in shards out of the database.
// The store does so by itself after a checkpoint; Seal returns when there is nothing
// left to do. What it had begun when ctx ends is dropped or gone on with later.
func (s *Store) Seal(ctx context.Context) error {
	s.sealing.Lock()
	defer s.sealing.Unlock()
	for {
		if err := s.thin(ctx); err != nil {
			return fmt.Errorf("take sealed leaves out of the database: %w", err)
		}
		cosigned, _, err := s.Checkpoint()
		if err != nil {
			return err
		}
		s.mu.Lock()
		next, stored := uint64(len(s.shards)), s.position.Leaves
		s.mu.Unlock()
		if min(cosigned, stored) < (next+1)*s.width {
			return nil
		}
		if err := s.seal(ctx, next); err != nil {
			return fmt.Errorf("seal shard %d: %w", next, err)
		}
	}
}

// seal writes one shard. Until the database has the record of it the file counts for
// nothing, and nothing is taken out of the database before.
func (s *Store) seal(ctx context.Context, number uint64) error {
	if err := s.room(number); err != nil {
		return err
	}
	sh, err := s.writeShard(ctx, shardSource{number: number, width: s.width, leaves: s.Leaves, frame: s.Frame}, s.inTree)
	if err != nil {
		return err
	}
	s.crash("shard-before-record")
	err = s.do(&write{apply: func(tx *bbolt.Tx) error {
		return putCounted(tx, bucketShard, be64(number), append(be64(sh.leaves), sh.root[:]...))
	}})
	s.crash("shard-after-record")
	if err != nil {
		return errors.Join(err, sh.close())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shards = append(s.shards, sh)
	return nil
}

// shardSource is what a shard is made of.
type shardSource struct {
	number, width uint64
	leaves        func(from, to uint64, fn func(uint64, []byte) error) error
	frame         func(gm.Digest) ([]byte, error)
	drop          map[uint64]bool // leaves of which only the hash is kept
}

// writeShard writes the file of a shard under a name that does not count, reads it
// back from the disk, and has it in its place, durably, when it returns.
func (s *Store) writeShard(ctx context.Context, from shardSource, right func(shardHead) error) (sh *shard, err error) {
	path, e := s.shardPath(from.number), gm.Emmansun()
	s.crash("shard-before-write")
	f, err := s.openFile(path+".new", os.O_CREATE|os.O_TRUNC|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, removeFile(path+".new"))
		}
	}()
	w, err := newShardWriter(f, e, from.number, from.width)
	if err == nil {
		began := time.Now()
		err = from.leaves(w.first(), w.end(), func(index uint64, leaf []byte) error {
			if index%leafChunk == 0 {
				s.rest(ctx, &began)
			}
			if from.drop[index] {
				return errors.Join(ctx.Err(), w.place(nil, merkle.LeafHash(e, leaf)))
			}
			return errors.Join(ctx.Err(), w.leaf(leaf))
		})
	}
	if err == nil {
		err = w.finish(from.frame)
	}
	if err == nil {
		err = right(w.shardHead)
	}
	// What the kernel still has in memory would tell nothing about the disk; where it
	// keeps that, the check is the weaker for it.
	dropCache(f)
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, err
	}
	s.crash("shard-before-check")
	if sh, err = openShardFile(path + ".new"); err == nil {
		began := time.Now()
		err = sh.verify(e, func() error { s.rest(ctx, &began); return ctx.Err() })
	}
	if err != nil {
		return nil, errors.Join(err, sh.close())
	}
	s.crash("shard-before-rename")
	if err = os.Rename(path+".new", path); err != nil {
		return nil, errors.Join(err, sh.close())
	}
	s.crash("shard-after-rename")
	return sh, durable.SyncDir(filepath.Dir(path))
}

// rest lets others have the processor and the disk: by Options.Yield, or else for as long as the work since began
// has taken.
func (s *Store) rest(ctx context.Context, began *time.Time) {
	if s.yield != nil {
		s.yield(ctx)
		return
	}
	t := time.NewTimer(min(time.Since(*began), time.Second))
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
	*began = time.Now()
}

// inTree compares the root of a new shard with the tree that the ledger has built:
// leaves that lead elsewhere are not what was cosigned.
func (s *Store) inTree(head shardHead) error {
	e := gm.Emmansun()
	tree, err := merkle.Restore(e, s, head.end(), nil) // whole tiles: no leaf is asked for
	if err != nil {
		return err
	}
	want, err := tree.RootAt(head.end())
	if err != nil {
		return err
	}
	var roots []gm.Digest
	for _, sh := range s.sealed() {
		roots = append(roots, sh.root)
	}
	if merkle.Root(e, append(roots, head.root)) != want {
		return s.poison(fmt.Errorf("%w: leaves %d to %d do not lead to the root of the tree", ErrCorrupt, head.first(), head.end()))
	}
	return nil
}

// room refuses a shard that would leave the database without any.
func (s *Store) room(next uint64) error {
	disk, err := durable.StatDisk(filepath.Dir(s.path))
	if err != nil {
		return err
	}
	fi, err := os.Stat(s.path)
	if err != nil {
		return err
	}
	s.mu.Lock()
	inside := s.position.Leaves/s.width - next // shards' worth in the file, at least one
	s.mu.Unlock()
	used := uint64(fi.Size()) - uint64(s.databaseStats().FreePageN*s.pageSize)
	if need := 2 * used / inside; disk.Free < need {
		return fmt.Errorf("%w: %d MiB should be free", errNoRoom, need>>20)
	}
	return nil
}

// thinStep is how many leaves one transaction takes out of the database.
const thinStep = merkle.TileWidth

// thin takes out of the database what is in shards, in transactions that nobody waits
// for long.
func (s *Store) thin(ctx context.Context) error {
	for began := time.Now(); ; s.rest(ctx, &began) {
		first, found, err := s.firstLeaf()
		if err != nil {
			return err
		}
		sh, err := s.shardOf(first)
		if err != nil {
			return err
		}
		if !found || sh == nil {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.thinning = false
			return nil
		}
		if sh.broken != nil { // what is still here may be all that is left
			return sh.broken
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		end := first/thinStep*thinStep + thinStep
		frames, err := s.endingFrames(sh, first, end)
		if err != nil {
			return err
		}
		s.crash("shard-before-thin")
		if err := s.do(&write{apply: func(tx *bbolt.Tx) error { return thinOut(tx, first, end, frames) }}); err != nil {
			return err
		}
	}
}

func thinOut(tx *bbolt.Tx, first, end uint64, frames []gm.Digest) error {
	var err error
	for i := first; i < end; i++ {
		err = errors.Join(err, in(tx, bucketLeaf).Delete(be64(i)))
	}
	for _, hash := range frames {
		err = errors.Join(err, in(tx, bucketFrame).Delete(hash[:]))
	}
	at, posErr := readPosition(in(tx, bucketMeta))
	if err = errors.Join(err, posErr); err != nil {
		return err
	}
	// The tiles above, one for 65,536 leaves, stay: a ledger opens without any shard.
	if tile := (end - 1) / merkle.TileWidth; (tile/merkle.TileWidth+1)*merkle.TileWidth*merkle.TileWidth <= at.Leaves {
		return in(tx, bucketTile).Delete(tileKey(0, tile))
	}
	return nil
}

// endingFrames returns the frames whose last leaf is one of a range of a shard: the
// others are still asked for by leaves in the database.
func (s *Store) endingFrames(sh *shard, first, end uint64) (frames []gm.Digest, err error) {
	var last gm.Digest
	for i := first; i <= end; i++ {
		leaf, err := s.Leaf(i)
		if i == end && errors.Is(err, ledger.ErrNotFound) {
			return append(frames, last), nil // a frame's leaves are stored together
		}
		if err != nil {
			return nil, err
		}
		frame, err := frameOf(leaf)
		if err != nil {
			return nil, sh.fault(err, "leaf %d", i)
		}
		if i > first && frame != last {
			frames = append(frames, last)
		}
		last = frame
	}
	return frames, nil
}

// sealed returns the shards.
func (s *Store) sealed() []*shard {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.shards[:len(s.shards):len(s.shards)]
}

// shardOf returns the shard that has a leaf, or nil.
func (s *Store) shardOf(leaf uint64) (*shard, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failed != nil || leaf/s.width >= uint64(len(s.shards)) {
		return nil, s.failed
	}
	return s.shards[leaf/s.width], nil
}

// sealedFrame looks a frame up that is not in the database, in the newest shard first, and
// in archives of those that are not whole.
func (s *Store) sealedFrame(hash gm.Digest) ([]byte, error) {
	shards := s.sealed()
	missed := ledger.ErrNotFound
	for _, sh := range slices.Backward(shards) {
		b, err := sh.frame(hash)
		if err == nil {
			return bytes.Clone(b), nil
		}
		if !errors.Is(err, ledger.ErrNotFound) {
			missed = err // another may have it
		}
	}
	for _, sh := range slices.Backward(shards) {
		if sh.kept == sh.leaves {
			continue
		}
		b, err := s.archive.frame(sh.number, hash)
		if err == nil {
			return bytes.Clone(b), nil
		}
		if !errors.Is(err, ledger.ErrNotFound) {
			missed = err
		}
	}
	return nil, missed
}

func (s *shard) close() error {
	if f, ok := s.file.(*os.File); ok && f != nil {
		return f.Close()
	}
	return nil
}
