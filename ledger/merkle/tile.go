package merkle

import (
	"fmt"

	"xinqiao/crypto/gm"
)

// TileWidth is how many hashes a tile covers. Tiles of level 0 cover leaves,
// those of level 1 the roots of tiles of level 0, and so on, as the tiles of C2SP
// tlog-tiles do. Those hold the lowest row alone; these also hold the rows between
// it and the root, so that a proof hashes nothing.
const TileWidth = 1 << tileHeight

const (
	tileHeight = 8
	tileNodes  = 2*TileWidth - 2 // the root is in the tile above
)

// TileSize is the length of a stored tile in bytes.
const TileSize = tileNodes * gm.HashSize

// A Tile is a complete one as it is stored: TileSize bytes, its rows from the
// lowest to the two hashes below its root.
type Tile struct {
	Level int
	Index uint64
	Bytes []byte
}

// Tiles gives back what a Tree handed out as complete.
type Tiles interface {
	// Tile returns the bytes of a stored tile. The Tree asks only for those that
	// Stored has been told of.
	Tile(level int, index uint64) ([]byte, error)
}

// tileID names a tile within a tree.
type tileID struct {
	level int
	index uint64
}

// end is the size of the smallest tree in which the tile is complete.
func (id tileID) end() uint64 { return (id.index + 1) << (tileHeight * (id.level + 1)) }

// tile is one in memory; nodes of rows that are not complete yet are zero.
type tile [tileNodes]gm.Digest

// place is where a row's node stands within a tile.
func place(row int, i uint64) int { return 2*TileWidth - 2*TileWidth>>row + int(i) }

// add puts the hash at a place of the lowest row, and all that become complete
// with it. It returns the root once the tile is full.
func (t *tile) add(e gm.Engine, i uint64, hash gm.Digest) (root gm.Digest, full bool) {
	for row := 0; ; row++ {
		if row == tileHeight {
			return hash, true
		}
		t[place(row, i)] = hash
		if i%2 == 0 {
			return gm.Digest{}, false
		}
		hash = NodeHash(e, t[place(row, i-1)], hash)
		i /= 2
	}
}

func (t *tile) encode() []byte {
	b := make([]byte, 0, TileSize)
	for i := range t {
		b = append(b, t[i][:]...)
	}
	return b
}

// CheckTile reports whether every row of a stored tile follows from the lowest
// one, and returns its root.
func CheckTile(e gm.Engine, b []byte) (root gm.Digest, err error) {
	if len(b) != TileSize {
		return root, fmt.Errorf("a tile of %d bytes: %w", len(b), errTile)
	}
	var t tile
	for i := range uint64(TileWidth) {
		root, _ = t.add(e, i, nodeOf(b, 0, i))
	}
	if string(t.encode()) != string(b) {
		return root, fmt.Errorf("its rows do not follow from the lowest: %w", errTile)
	}
	return root, nil
}

// nodeOf reads one node of a stored tile.
func nodeOf(b []byte, row int, i uint64) gm.Digest {
	at := place(row, i) * gm.HashSize
	return gm.Digest(b[at : at+gm.HashSize])
}

// Hashes returns the lowest row of a stored tile: what a tile of C2SP tlog-tiles is.
func Hashes(b []byte) []byte { return b[:TileWidth*gm.HashSize] }

// FromHashes returns the stored form of the tile with this lowest row.
func FromHashes(e gm.Engine, row []byte) ([]byte, error) {
	if len(row) != TileWidth*gm.HashSize {
		return nil, fmt.Errorf("a row of %d bytes: %w", len(row), errTile)
	}
	var t tile
	for i := range uint64(TileWidth) {
		t.add(e, i, nodeOf(row, 0, i))
	}
	return t.encode(), nil
}

// rootOf returns the root of a stored tile.
func rootOf(e gm.Engine, b []byte) gm.Digest {
	return NodeHash(e, nodeOf(b, tileHeight-1, 0), nodeOf(b, tileHeight-1, 1))
}
