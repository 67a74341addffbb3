package merkle

import (
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"sync"

	"xinqiao/crypto/gm"
)

// A Tree is an append-only Merkle tree. It holds its right edge and the tiles
// that were completed and not yet stored; what is stored it reads back. It is safe
// for concurrent use and holds no lock while it reads.
type Tree struct {
	engine gm.Engine
	tiles  Tiles // nil for one that stays in memory

	// mu protects what follows. Values never change once appended.
	mu    sync.RWMutex
	size  uint64
	edge  []*tile          // by level, the tile that is being filled
	fresh map[tileID]*tile // complete and not stored
}

// New returns an empty tree that hashes with e and stays in memory: Stored must
// not be called.
func New(e gm.Engine) *Tree {
	return &Tree{engine: e, edge: []*tile{{}}, fresh: map[tileID]*tile{}}
}

// Restore returns the tree of size leaves whose complete tiles are stored. It reads
// the leaf hashes behind the last of them from leaf, fewer than TileWidth.
func Restore(e gm.Engine, tiles Tiles, size uint64, leaf func(index uint64) (gm.Digest, error)) (*Tree, error) {
	t := &Tree{engine: e, tiles: tiles, size: size, fresh: map[tileID]*tile{}}
	return t, t.fill(func(level int, index uint64) (gm.Digest, error) { return t.restored(level, index, leaf) })
}

// Open returns the tree of size leaves whose right edge is stored as well: hash returns what
// stands at an index of a level's lowest row behind its last complete tile. Nothing of it is
// believed by who compares RootAt and holds proofs to that root.
func Open(e gm.Engine, tiles Tiles, size uint64, hash func(level int, index uint64) (gm.Digest, error)) (*Tree, error) {
	t := &Tree{engine: e, tiles: tiles, size: size, fresh: map[tileID]*tile{}}
	return t, t.fill(hash)
}

// fill builds the right edge.
func (t *Tree) fill(hash func(level int, index uint64) (gm.Digest, error)) error {
	size := t.size
	for level := 0; level == 0 || size>>(tileHeight*level) > 0; level++ {
		count := size >> (tileHeight * level)
		edge := &tile{}
		for i := count &^ (TileWidth - 1); i < count; i++ {
			h, err := hash(level, i)
			if err != nil {
				return err
			}
			edge.add(t.engine, i%TileWidth, h)
		}
		t.edge = append(t.edge, edge)
	}
	return nil
}

// restored returns the hash at index of a level's lowest row.
func (t *Tree) restored(level int, index uint64, leaf func(uint64) (gm.Digest, error)) (gm.Digest, error) {
	if level == 0 {
		return leaf(index)
	}
	b, err := t.stored(tileID{level - 1, index})
	if err != nil {
		return gm.Digest{}, err
	}
	return rootOf(t.engine, b), nil
}

// Append adds a leaf hash, as LeafHash gives it, at index Size.
func (t *Tree) Append(leaf gm.Digest) {
	t.mu.Lock()
	defer t.mu.Unlock()
	at, hash := t.size, leaf
	for level := 0; ; level++ {
		if level == len(t.edge) {
			t.edge = append(t.edge, &tile{})
		}
		root, full := t.edge[level].add(t.engine, at%TileWidth, hash)
		if !full {
			break
		}
		t.fresh[tileID{level, at / TileWidth}] = t.edge[level]
		t.edge[level] = &tile{}
		at, hash = at/TileWidth, root
	}
	t.size++
}

// Fork returns a tree that goes its own way from here, to see where leaves would
// lead. It reads the same tiles and must not be told that its own are stored.
func (t *Tree) Fork() *Tree {
	t.mu.RLock()
	defer t.mu.RUnlock()
	f := &Tree{engine: t.engine, tiles: t.tiles, size: t.size, fresh: maps.Clone(t.fresh)}
	for _, edge := range t.edge {
		mine := *edge
		f.edge = append(f.edge, &mine)
	}
	return f
}

// Complete returns the tiles of the first size leaves that are complete and not
// stored, in order of level and index.
func (t *Tree) Complete(size uint64) []Tile {
	t.mu.RLock()
	defer t.mu.RUnlock()
	var out []Tile
	for id, fresh := range t.fresh {
		if id.end() <= size {
			out = append(out, Tile{id.level, id.index, fresh.encode()})
		}
	}
	slices.SortFunc(out, func(a, b Tile) int {
		if a.Level != b.Level {
			return a.Level - b.Level
		}
		return int(a.Index) - int(b.Index)
	})
	return out
}

// Stored tells the tree that what Complete returned for size is stored now.
func (t *Tree) Stored(size uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id := range t.fresh {
		if id.end() <= size {
			delete(t.fresh, id)
		}
	}
}

// Size returns the number of leaves.
func (t *Tree) Size() uint64 {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.size
}

// Leaf returns the leaf hash at index i.
func (t *Tree) Leaf(i uint64) (gm.Digest, error) {
	if size := t.Size(); i >= size {
		return gm.Digest{}, fmt.Errorf("leaf %d of a tree of %d: %w", i, size, ErrRange)
	}
	return t.read(func(r *reader) gm.Digest { return r.node(0, i) })
}

// Leaves calls fn for the leaf hashes of a range, in order.
func (t *Tree) Leaves(from, to uint64, fn func(gm.Digest) error) error {
	if size := t.Size(); to > size {
		return fmt.Errorf("leaf %d of a tree of %d: %w", to, size, ErrRange)
	}
	r := reader{Tree: t} // keeps the tile that it is in
	for ; from < to; from++ {
		hash := r.node(0, from)
		if r.err != nil {
			return r.err
		}
		if err := fn(hash); err != nil {
			return err
		}
	}
	return nil
}

// RootAt returns the root that the tree had when it held size leaves.
func (t *Tree) RootAt(size uint64) (gm.Digest, error) {
	if now := t.Size(); size > now {
		return gm.Digest{}, fmt.Errorf("root at %d of a tree of %d: %w", size, now, ErrRange)
	}
	if size == 0 {
		return t.engine.Sum(), nil
	}
	return t.read(func(r *reader) gm.Digest { return r.hash(0, size) })
}

// Inclusion returns the path from the leaf at index to the root of the first
// size leaves, lowest sibling first (RFC 9162 section 2.1.3.1).
func (t *Tree) Inclusion(index, size uint64) (path []gm.Digest, err error) {
	if now := t.Size(); size > now || index >= size {
		return nil, fmt.Errorf("inclusion of %d in %d, tree of %d: %w", index, size, now, ErrRange)
	}
	_, err = t.read(func(r *reader) gm.Digest {
		path = r.path(index, 0, size)
		return gm.Digest{}
	})
	return path, err
}

// Consistency returns the proof that the tree of the first old leaves is a
// prefix of the tree of the first size leaves (RFC 9162 section 2.1.4.1). It is
// empty when old is zero or equals size.
func (t *Tree) Consistency(old, size uint64) (proof []gm.Digest, err error) {
	if now := t.Size(); size > now || old > size {
		return nil, fmt.Errorf("consistency of %d and %d, tree of %d: %w", old, size, now, ErrRange)
	}
	if old == 0 || old == size {
		return nil, nil
	}
	_, err = t.read(func(r *reader) gm.Digest {
		proof = r.subproof(old, 0, size, true)
		return gm.Digest{}
	})
	return proof, err
}

// stored reads a tile back.
func (t *Tree) stored(id tileID) ([]byte, error) {
	b, err := t.tiles.Tile(id.level, id.index)
	if err != nil {
		return nil, fmt.Errorf("tile %d of level %d: %w", id.index, id.level, err)
	}
	if len(b) != TileSize {
		return nil, fmt.Errorf("tile %d of level %d has %d bytes: %w", id.index, id.level, len(b), errTile)
	}
	return b, nil
}

// held returns a node that is in memory. What is complete and neither here nor on
// the edge is stored, since Stored is told only afterwards.
func (t *Tree) held(id tileID, row int, i uint64) (gm.Digest, bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	in := t.fresh[id]
	if in == nil && id.level < len(t.edge) && id.index == t.size>>(tileHeight*(id.level+1)) {
		in = t.edge[id.level]
	}
	if in == nil {
		return gm.Digest{}, false
	}
	return in[place(row, i)], true
}

// reader makes one root or proof. It keeps the last stored tile of each level,
// where a path finds its next node, and the first error.
type reader struct {
	*Tree
	err  error
	last [64 / tileHeight]struct {
		index uint64
		bytes []byte
	}
}

func (t *Tree) read(fn func(*reader) gm.Digest) (gm.Digest, error) {
	r := reader{Tree: t}
	d := fn(&r)
	return d, r.err
}

// node returns the hash of the complete subtree over leaves i<<h up to (i+1)<<h.
func (r *reader) node(h int, i uint64) gm.Digest {
	level, row := h/tileHeight, h%tileHeight
	id := tileID{level, i >> (tileHeight - row)}
	i &= 1<<(tileHeight-row) - 1
	if d, ok := r.held(id, row, i); ok || r.err != nil {
		return d
	}
	last := &r.last[level]
	if last.bytes == nil || last.index != id.index {
		b, err := r.stored(id)
		if err != nil {
			r.err = err
			return gm.Digest{}
		}
		last.index, last.bytes = id.index, b
	}
	return nodeOf(last.bytes, row, i)
}

// hash returns the hash over leaves start to end, where the range is one that
// RFC 9162 splits trees into: start is a multiple of the power of two that is
// at or above end-start.
func (r *reader) hash(start, end uint64) gm.Digest {
	n := end - start
	if n&(n-1) == 0 {
		h := bits.TrailingZeros64(n)
		return r.node(h, start>>h)
	}
	k := split(n)
	return NodeHash(r.engine, r.hash(start, start+k), r.hash(start+k, end))
}

// split returns the largest power of two below n, for n > 1.
func split(n uint64) uint64 { return 1 << (bits.Len64(n-1) - 1) }

func (r *reader) path(index, start, end uint64) []gm.Digest {
	if end-start == 1 {
		return nil
	}
	mid := start + split(end-start)
	if index < mid {
		return append(r.path(index, start, mid), r.hash(mid, end))
	}
	return append(r.path(index, mid, end), r.hash(start, mid))
}

// subproof is SUBPROOF of the RFC over leaves start to end; whole says that the
// old tree's hash of this range is its root, which the verifier has.
func (r *reader) subproof(old, start, end uint64, whole bool) []gm.Digest {
	if old == end {
		if whole {
			return nil
		}
		return []gm.Digest{r.hash(start, end)}
	}
	mid := start + split(end-start)
	if old <= mid {
		return append(r.subproof(old, start, mid, whole), r.hash(mid, end))
	}
	return append(r.subproof(old, mid, end, false), r.hash(start, mid))
}
