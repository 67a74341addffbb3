package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"go.etcd.io/bbolt"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
)

const small = merkle.TileWidth // leaves of a test's shards

// history is what a ledger would flush: real frames of several sizes, leaves and tiles
// that belong together. Equal seeds give equal ones.
func history(t testing.TB, leaves uint64, seed uint64) (out []ledger.Flush) {
	t.Helper()
	e, random := gm.Emmansun(), rand.New(rand.NewPCG(seed, 1))
	tree, err := merkle.Restore(e, nil, 0, nil) // nothing is read back
	if err != nil {
		t.Fatal(err)
	}
	for seq := uint64(1); tree.Size() < leaves; seq++ {
		f := ledger.Flush{First: tree.Size(), Frames: map[gm.Digest]ledger.FrameRecord{}}
		n := min(leaves-tree.Size(), random.Uint64N(5)*random.Uint64N(12)+1)
		var record ledger.FrameRecord
		var entries [][]byte
		for i := range n {
			entry, err := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindView, ID: ledger.ID{byte(seq), byte(seq >> 8), byte(i), 1}, Author: "minzheng",
				View: &ledger.Viewing{Action: "search"}}.Encode()
			if err != nil {
				t.Fatal(err)
			}
			entries, record.Leaves = append(entries, entry), append(record.Leaves, merkle.LeafHash(e, entry))
		}
		record.Body = canon.MustMarshal(ledger.FrameBody{Suite: gm.Suite, Origin: "test", Dept: "minzheng", Seq: seq,
			Root: merkle.Root(e, record.Leaves), Count: uint32(n)})
		hash := ledger.FrameHash(e, record.Body, record.Sig)
		f.Frames[hash] = record
		for i, entry := range entries {
			leaf := canon.MustMarshal(ledger.Leaf{Entry: entry, Frame: hash, Pos: uint32(i), Time: int64(seq), Result: ledger.Committed})
			tree.Append(merkle.LeafHash(e, leaf))
			f.Leaves = append(f.Leaves, leaf)
		}
		f.Position = ledger.Position{Applied: seq, Leaves: tree.Size(), Time: int64(seq)}
		f.Tiles = tree.Complete(tree.Size())
		tree.Stored(tree.Size())
		out = append(out, f)
	}
	return out
}

// flushAll writes a history in one transaction.
func flushAll(t testing.TB, s *Store, all []ledger.Flush) {
	t.Helper()
	whole := ledger.Flush{Frames: map[gm.Digest]ledger.FrameRecord{}}
	for _, f := range all {
		whole.Leaves, whole.Tiles, whole.Position = append(whole.Leaves, f.Leaves...), append(whole.Tiles, f.Tiles...), f.Position
		maps.Copy(whole.Frames, f.Frames)
	}
	if err := s.Flush(whole); err != nil {
		t.Fatal(err)
	}
}

// same reads everything that was flushed, by each of the ways that there are.
func same(t testing.TB, s *Store, all []ledger.Flush) {
	t.Helper()
	var want [][]byte
	for _, f := range all {
		for i, leaf := range f.Leaves {
			if got, err := s.Leaf(f.First + uint64(i)); err != nil || !bytes.Equal(got, leaf) {
				t.Fatalf("leaf %d: %v", f.First+uint64(i), err)
			}
		}
		want = append(want, f.Leaves...)
		for _, tile := range f.Tiles {
			if got, err := s.Tile(tile.Level, tile.Index); err != nil || !bytes.Equal(got, tile.Bytes) {
				t.Fatalf("tile %d of level %d: %v", tile.Index, tile.Level, err)
			}
		}
		for hash, record := range f.Frames {
			if got, err := s.Frame(hash); err != nil || !bytes.Equal(got, canon.MustMarshal(record)) {
				t.Fatalf("frame of leaf %d: %v", f.First, err)
			}
		}
	}
	got, at := replayed(t, s)
	if !slices.EqualFunc(want, got, bytes.Equal) || at != all[len(all)-1].Position {
		t.Fatalf("position %+v, %d leaves, not those that were written", at, len(got))
	}
	if _, err := s.Leaf(uint64(len(want))); !errors.Is(err, ledger.ErrNotFound) {
		t.Errorf("a leaf after the last: %v", err)
	}
	if _, err := s.Frame(gm.Digest{7}); !errors.Is(err, ledger.ErrNotFound) {
		t.Errorf("an unknown frame: %v", err)
	}
}

func sum(t testing.TB, s *Store) uint64 {
	t.Helper()
	sum, err := s.Check()
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

// sealedStore returns a store with shards of 256 leaves and what is in it.
func sealedStore(t testing.TB, o Options, leaves, cosigned uint64) (*Store, []ledger.Flush, string) {
	t.Helper()
	path, all := file(t), history(t, leaves, 1)
	o.ShardLeaves = small
	s := opened(t, path, o)
	flushAll(t, s, all)
	if err := errors.Join(s.PutCheckpoint(cosigned, []byte("note")), s.Seal(t.Context())); err != nil {
		t.Fatal(err)
	}
	return s, all, path
}

// TestShards: what is sealed is read as before, and only what is cosigned is sealed.
func TestShards(t *testing.T) {
	t.Parallel()
	const leaves = 5*small + 77
	s, all, path := sealedStore(t, Options{}, leaves, 4*small+1)
	same(t, s, all)
	if got := s.Stats(); got.Sealed != 4*small || got.Leaves != leaves || got.SealErr != nil {
		t.Errorf("%+v", got)
	}
	plain := opened(t, file(t), Options{})
	flushAll(t, plain, all)
	if err := plain.PutCheckpoint(4*small+1, []byte("note")); err != nil {
		t.Fatal(err)
	}
	want := sum(t, plain)
	if got := sum(t, s); got != want {
		t.Error("a store with shards and one without have different sums")
	}
	if first, found, err := s.firstLeaf(); first != 4*small || !found || err != nil {
		t.Errorf("the database begins with leaf %d, %v", first, err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = opened(t, path, Options{}) // the shards say how large they are
	same(t, s, all)
	if err := errors.Join(s.PutCheckpoint(5*small, []byte("note")), s.Seal(t.Context())); err != nil || s.Stats().Sealed != 5*small {
		t.Errorf("%v, %+v", err, s.Stats())
	}
	same(t, s, all)
	if _, err := Open(file(t), Options{ShardLeaves: 1000}); !errors.Is(err, ErrRecord) {
		t.Errorf("shards of 1000 leaves: %v", err)
	}
}

// TestSealsByItself: a checkpoint is enough, and readers notice nothing.
func TestSealsByItself(t *testing.T) {
	t.Parallel()
	all := history(t, 3*small+9, 3)
	s := opened(t, file(t), Options{ShardLeaves: small})
	flushAll(t, s, all)
	done := make(chan struct{})
	var readers sync.WaitGroup
	for range 2 {
		readers.Go(func() {
			for {
				same(t, s, all)
				select {
				case <-done:
					return
				default:
				}
			}
		})
	}
	if err := s.PutCheckpoint(3*small+9, nil); err != nil {
		t.Error(err)
	}
	wait.Until(t, "three shards are sealed", func() bool {
		first, _, err := s.firstLeaf()
		if err != nil {
			t.Error(err)
		}
		return err != nil || first == 3*small && s.Stats().Sealed == 3*small
	})
	close(done)
	readers.Wait()
}

// copyFiles copies a store as a process that is killed now would leave it.
func copyFiles(t testing.TB, from, to string) {
	t.Helper()
	list, err := filepath.Glob(from + "*")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range list {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(to+strings.TrimPrefix(name, from), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// TestSealCrash ends the process at every named point: the next start has everything
// once, and finishes what was begun.
func TestSealCrash(t *testing.T) {
	t.Parallel()
	copies, points := t.TempDir(), map[string]int{}
	var path string
	o := Options{Crash: func(point string) {
		if strings.HasPrefix(point, "shard-") {
			copyFiles(t, path, filepath.Join(copies, fmt.Sprintf("%s-%d", point, points[point])))
			points[point]++
		}
	}}
	o.ShardLeaves = small
	path = file(t)
	all := history(t, 2*small+50, 4)
	s := opened(t, path, o)
	flushAll(t, s, all)
	if err := s.PutCheckpoint(2*small+50, nil); err != nil { // seals in the background
		t.Fatal(err)
	}
	if err := s.Seal(t.Context()); err != nil {
		t.Fatal(err)
	}
	want := sum(t, s)
	if len(points) != 7 {
		t.Errorf("points reached: %v", points)
	}
	for point, times := range points {
		for i := range times {
			name := filepath.Join(copies, fmt.Sprintf("%s-%d", point, i))
			again := opened(t, name, Options{ShardLeaves: small})
			same(t, again, all)
			if err := again.Seal(t.Context()); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if got := sum(t, again); got != want || again.Stats().Sealed != 2*small {
				t.Errorf("%s: the sum is another, or %d leaves sealed", name, again.Stats().Sealed)
			}
			same(t, again, all)
			if left, err := filepath.Glob(name + "*"); err != nil || len(left) != 3 {
				t.Errorf("%s: files %v, %v", name, left, err)
			}
		}
	}
}

// TestSealFails: a shard that cannot be written harms nothing and leaves nothing.
func TestSealFails(t *testing.T) {
	t.Parallel()
	path, all := file(t), history(t, small+5, 5)
	var broken bool
	s := opened(t, path, Options{ShardLeaves: small, OpenFile: func(name string, flag int, perm os.FileMode) (*os.File, error) {
		f, err := os.OpenFile(name, flag, perm)
		if err == nil && broken {
			err = f.Close()
		}
		return f, err
	}})
	flushAll(t, s, all)
	broken = true
	if err := s.PutCheckpoint(small, nil); err != nil {
		t.Fatal(err)
	}
	if err := s.Seal(t.Context()); !errors.Is(err, fs.ErrClosed) {
		t.Errorf("a shard in a closed file: %v", err)
	}
	wait.Until(t, "sealing fails", func() bool { return s.Stats().SealErr != nil })
	if err := s.Stats().SealErr; !errors.Is(err, fs.ErrClosed) {
		t.Errorf("in the background: %v", err)
	}
	same(t, s, all)
	if left, err := filepath.Glob(path + "*"); err != nil || len(left) != 1 {
		t.Errorf("files %v, %v", left, err)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	broken = false
	if err := s.Seal(ended); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: %v", err)
	}
	if err := s.Seal(t.Context()); err != nil || s.Stats().Sealed != small {
		t.Errorf("%v, %+v", err, s.Stats())
	}
	same(t, s, all)
}

// TestForeignLeavesAreNotSealed: a leaf that was changed with its checksum put right
// does not lead to the tree.
func TestForeignLeavesAreNotSealed(t *testing.T) {
	t.Parallel()
	path, all := file(t), history(t, small+5, 6)
	s := opened(t, path, Options{ShardLeaves: small})
	flushAll(t, s, all)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	change(t, path, func(tx *bbolt.Tx) error { return put(tx, bucketLeaf, be64(7), all[0].Leaves[0]) })
	s = opened(t, path, Options{ShardLeaves: small})
	if err := errors.Join(s.PutCheckpoint(small, nil), s.Seal(t.Context())); !errors.Is(err, ErrCorrupt) || !errors.Is(s.Err(), ErrPoisoned) {
		t.Errorf("%v, then %v", err, s.Err())
	}
	if left, err := filepath.Glob(path + "*"); err != nil || len(left) != 1 {
		t.Errorf("files %v, %v", left, err)
	}
}

// TestDamagedShard: every byte of a shard is covered, what is damaged is refused alone,
// and the store goes on.
func TestDamagedShard(t *testing.T) {
	t.Parallel()
	s, all, path := sealedStore(t, Options{}, 2*small+5, 2*small)
	want := sum(t, s)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	whole, err := os.ReadFile(s.shardPath(1))
	if err != nil {
		t.Fatal(err)
	}
	spoil := func(b []byte) *Store {
		if err := os.WriteFile(s.shardPath(1), b, 0o600); err != nil {
			t.Fatal(err)
		}
		return opened(t, path, Options{})
	}
	random := rand.New(rand.NewPCG(7, 7))
	for range 60 {
		bad, at := bytes.Clone(whole), random.IntN(len(whole))
		bad[at] ^= 1 << random.IntN(8)
		s := spoil(bad)
		if got, err := s.Check(); !errors.Is(err, ErrCorrupt) && got != want || err == nil {
			t.Errorf("byte %d changed: %v", at, err)
		}
		if _, err := s.Leaf(2*small + 1); err != nil || s.Err() != nil {
			t.Errorf("another leaf: %v", err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	for name, b := range map[string][]byte{"cut short": whole[:len(whole)-1], "longer": append(bytes.Clone(whole), 0), "empty": nil} {
		s := spoil(b)
		if _, err := s.Leaf(small); !errors.Is(err, ErrCorrupt) {
			t.Errorf("%s: %v", name, err)
		}
		if got, err := s.Leaf(0); err != nil || !bytes.Equal(got, all[0].Leaves[0]) {
			t.Errorf("%s: a leaf of another shard: %v", name, err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Remove(s.shardPath(1)); err != nil {
		t.Fatal(err)
	}
	if _, err := opened(t, path, Options{}).Leaf(small); !errors.Is(err, ErrCorrupt) {
		t.Errorf("gone: %v", err)
	}
}

// FuzzShard reads arbitrary files: no panic, no large allocation, and whatever verifies
// is what was written.
func FuzzShard(f *testing.F) {
	s, _, _ := sealedStore(f, Options{}, small, small)
	whole, err := os.ReadFile(s.shardPath(0))
	if err != nil {
		f.Fatal(err)
	}
	f.Add([]byte{}, uint32(0))
	f.Add([]byte(shardMagic), uint32(0))
	f.Add(s.sealed()[0].encode(), uint32(0))
	f.Add([]byte{0xff, 0xff}, uint32(len(whole)-9))
	f.Fuzz(func(t *testing.T, patch []byte, at uint32) {
		b := bytes.Clone(whole)
		if at == 0 {
			b = patch // a file of its own
		} else if int(at) < len(b) {
			copy(b[at:], patch)
		}
		sh, err := openShard(bytes.NewReader(b), int64(len(b)))
		if err != nil {
			if !errors.Is(err, ErrCorrupt) {
				t.Error(err)
			}
			return
		}
		if _, err := sh.frame(gm.Digest{1}); err != nil && !errors.Is(err, ErrCorrupt) && !errors.Is(err, ledger.ErrNotFound) {
			t.Error(err)
		}
		err = sh.verify(gm.Emmansun(), func() error { return nil })
		if err != nil && !errors.Is(err, ErrCorrupt) {
			t.Error(err)
		}
		if err == nil && !bytes.Equal(b, whole) {
			t.Error("a changed file verifies")
		}
	})
}
