package merkle

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"xinqiao/crypto/gm"
)

// shelf keeps tiles as a store would.
type shelf map[tileID][]byte

var errNoTile = errors.New("no such tile")

// Tile implements Tiles.
func (s shelf) Tile(level int, index uint64) ([]byte, error) {
	b, ok := s[tileID{level, index}]
	if !ok {
		return nil, errNoTile
	}
	return b, nil
}

func (s shelf) take(t *Tree, size uint64) {
	for _, tile := range t.Complete(size) {
		s[tileID{tile.Level, tile.Index}] = tile.Bytes
	}
	t.Stored(size)
}

// stock returns a shelf that holds the tiles of all leaves but the last few, and
// the tree that wrote them.
func stock(tb testing.TB, e gm.Engine, all []gm.Digest, stored ...uint64) (shelf, *Tree) {
	tb.Helper()
	s := shelf{}
	t, err := Restore(e, s, 0, nil)
	if err != nil {
		tb.Fatal(err)
	}
	for i, l := range all {
		t.Append(l)
		for _, at := range stored {
			if uint64(i+1) == at {
				s.take(t, at)
			}
		}
	}
	return s, t
}

// TestTilesAgreeWithMemory: a tree gives the same roots and proofs whatever part of
// it is stored and however often it was closed.
func TestTilesAgreeWithMemory(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	const most = 3*TileWidth*TileWidth/2 + 300 // reaches into a third level
	all := leaves(e, most)
	plain := grown(e, all)
	roots := map[uint64]gm.Digest{}
	rapid.Check(t, func(rt *rapid.T) {
		size := rapid.Uint64Range(1, most).Draw(rt, "size")
		stored := rapid.Uint64Range(0, size).Draw(rt, "stored")
		s, tree := stock(t, e, all[:size], stored)
		if rapid.Bool().Draw(rt, "closed") {
			s.take(tree, size)
			var err error
			if tree, err = Restore(e, s, size, func(i uint64) (gm.Digest, error) { return all[i], nil }); err != nil {
				rt.Fatal(err)
			}
			for _, l := range all[size:min(most, size+600)] {
				tree.Append(l)
			}
			size = tree.Size()
		}
		at := rapid.Uint64Range(1, size).Draw(rt, "at")
		index := rapid.Uint64Range(0, at-1).Draw(rt, "index")
		root, err := tree.RootAt(at)
		if err != nil {
			rt.Fatal(err)
		}
		if _, known := roots[at]; !known {
			roots[at] = Root(e, all[:at])
		}
		path, err := tree.Inclusion(index, at)
		if err != nil || root != roots[at] || VerifyInclusion(e, all[index], index, at, path, root) != nil {
			rt.Fatalf("inclusion of %d in %d: %v", index, at, err)
		}
		want, _ := plain.Consistency(index, at)
		got, err := tree.Consistency(index, at)
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			rt.Fatalf("consistency of %d and %d: %v %s", index, at, err, diff)
		}
		if leaf, err := tree.Leaf(index); err != nil || leaf != all[index] {
			rt.Fatalf("leaf %d: %x %v", index, leaf, err)
		}
	})
}

// TestTileLosses: what cannot be read back is an error, never another root.
func TestTileLosses(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	all := leaves(e, 2*TileWidth)
	for name, harm := range map[string]func(shelf){
		"gone":  func(s shelf) { delete(s, tileID{0, 0}) },
		"short": func(s shelf) { s[tileID{0, 0}] = s[tileID{0, 0}][:100] },
	} {
		s, tree := stock(t, e, all, 2*TileWidth)
		harm(s)
		if _, err := tree.Leaf(3); !errors.Is(err, errNoTile) && !errors.Is(err, errTile) {
			t.Errorf("%s: leaf: %v", name, err)
		}
		if _, err := tree.Inclusion(3, 300); err == nil {
			t.Errorf("%s: a proof over what is lost", name)
		}
		if _, err := tree.RootAt(2 * TileWidth); err != nil {
			t.Errorf("%s: the root is in memory: %v", name, err)
		}
		if _, err := Restore(e, s, 2*TileWidth, nil); err == nil {
			t.Errorf("%s: restored", name)
		}
	}
	_, err := Restore(e, shelf{}, 3, func(uint64) (gm.Digest, error) { return gm.Digest{}, errNoTile })
	if !errors.Is(err, errNoTile) {
		t.Errorf("a leaf that is lost: %v", err)
	}
}

// TestCheckTile: a flipped bit anywhere in a tile shows in the tile itself.
func TestCheckTile(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	all := leaves(e, TileWidth)
	s, _ := stock(t, e, all, TileWidth)
	b := s[tileID{0, 0}]
	if root, err := CheckTile(e, b); err != nil || root != Root(e, all) {
		t.Errorf("%x %v", root, err)
	}
	rapid.Check(t, func(rt *rapid.T) {
		bad := append([]byte(nil), b...)
		bit := rapid.IntRange(TileWidth*gm.HashSize*8, len(bad)*8-1).Draw(rt, "bit") // above the lowest row
		bad[bit/8] ^= 1 << (bit % 8)
		if _, err := CheckTile(e, bad); !errors.Is(err, errTile) {
			rt.Fatalf("bit %d: %v", bit, err)
		}
	})
	low := append([]byte(nil), b...)
	low[5] ^= 1
	if _, err := CheckTile(e, low); !errors.Is(err, errTile) {
		t.Errorf("a leaf hash changed: %v", err)
	}
}

// BenchmarkInclusion is a proof of any of a million leaves from stored tiles.
func BenchmarkInclusion(b *testing.B) {
	e := gm.Emmansun()
	all := leaves(e, 1_000_000)
	_, tree := stock(b, e, all, uint64(len(all)))
	for i := uint64(0); b.Loop(); i++ {
		if _, err := tree.Inclusion(i*7919%1_000_000, 1_000_000); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "proofs/s")
}
