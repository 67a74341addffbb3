package archive

import (
	"errors"
	"fmt"
	"io"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
	"xinqiao/ledger/verify"
)

// Names of files.
const (
	fileCheckpoint   = "checkpoint"
	fileCertificates = "certificates.pem"
	fileRevoked      = "revoked.pem"
	dirMembership    = "membership"
)

// membershipPath names the membership history by the size of its checkpoint, so that it can be written first.
func membershipPath(size uint64) string { return fmt.Sprintf("%s/%d", dirMembership, size) }

// A Get returns a file of an archive by its path, from a directory or a web server. Nothing
// that it returns is believed.
type Get func(path string) ([]byte, error)

// errTile: a tile is missing or not the one that the tree head calls for.
var errTile = errors.New("the archive's tiles do not match its tree head")

// tilePath is where C2SP tlog-tiles has a tile: its number in groups of three digits, and its
// width where it is not full.
func tilePath(level int, index uint64, width int) string {
	n := fmt.Sprintf("%03d", index%1000)
	for index >= 1000 {
		index /= 1000
		n = fmt.Sprintf("x%03d/%s", index%1000, n)
	}
	if width < merkle.TileWidth {
		return fmt.Sprintf("tile/%d/%s.p/%d", level, n, width)
	}
	return fmt.Sprintf("tile/%d/%s", level, n)
}

const tileBits = 8 // of merkle.TileWidth

// widthAt is how many hashes the tile has in a tree of size leaves.
func widthAt(size uint64, level int, index uint64) int {
	return int(min(size>>(tileBits*level)-index*merkle.TileWidth, merkle.TileWidth))
}

// A Tree is a ledger's hashes as an archive has them, behind a tree head that a quorum has
// cosigned. Proofs that it gives are held to that head before they are returned.
type Tree struct {
	checkpoint.Checkpoint
	at      time.Time // of the newest cosignature
	signers verify.Signers
	engine  gm.Engine
	get     Get
	tree    *merkle.Tree
}

// Open takes up the tree of an archive. What the trust file does not vouch for is a
// *verify.Failure.
func Open(get Get, trust verify.Trust) (*Tree, error) {
	note, err := get(fileCheckpoint)
	if err != nil {
		return nil, err
	}
	signers, err := signersOf(get, trust)
	if err != nil {
		return nil, err
	}
	var history []byte
	signed, err := checkpoint.Parse(note)
	if err == nil { // otherwise HeadAfter reports it
		// A Get need not tell a missing file from a failure. If the head needs the history, HeadAfter fails.
		if b, err := get(membershipPath(signed.Size)); err == nil {
			history = b
		}
	}
	head, err := signers.HeadAfter(history, note)
	if err != nil {
		return nil, err
	}
	t, err := openTree(get, head)
	if err != nil {
		return nil, err
	}
	t.signers = signers
	for _, c := range signed.Cosignatures {
		if c.Time.After(t.at) {
			t.at = c.Time
		}
	}
	return t, nil
}

func openTree(get Get, head checkpoint.Checkpoint) (*Tree, error) {
	t := &Tree{Checkpoint: head, engine: gm.Emmansun(), get: get}
	edge := map[int][]byte{} // the last tile of each level
	var err error
	t.tree, err = merkle.Open(t.engine, t, head.Size, func(level int, index uint64) (gm.Digest, error) {
		if edge[level] == nil {
			b, err := t.read(level, index/merkle.TileWidth)
			if err != nil {
				return gm.Digest{}, err
			}
			edge[level] = b
		}
		return gm.Digest(edge[level][index%merkle.TileWidth*gm.HashSize:][:gm.HashSize]), nil
	})
	if err != nil {
		return nil, err
	}
	if root, err := t.tree.RootAt(head.Size); err != nil || root != head.Root {
		return nil, errors.Join(errTile, err)
	}
	return t, nil
}

// read returns the hashes of a tile.
func (t *Tree) read(level int, index uint64) ([]byte, error) {
	width := widthAt(t.Size, level, index)
	path := tilePath(level, index, width)
	b, err := t.get(path)
	if err == nil && len(b) != width*gm.HashSize {
		err = fmt.Errorf("%w: %s has %d bytes", errTile, path, len(b))
	}
	return b, err
}

// Tile implements merkle.Tiles.
func (t *Tree) Tile(level int, index uint64) ([]byte, error) {
	b, err := t.read(level, index)
	if err != nil {
		return nil, err
	}
	return merkle.FromHashes(t.engine, b)
}

// Includes reports whether the leaf with this hash stands at an index, proven by the tiles.
func (t *Tree) Includes(index uint64, leaf gm.Digest) error {
	path, err := t.tree.Inclusion(index, t.Size)
	if err != nil {
		return err
	}
	return merkle.VerifyInclusion(t.engine, leaf, index, t.Size, path, t.Root)
}

// Continues reports whether the tree has all that an earlier head has, unchanged.
func (t *Tree) Continues(earlier checkpoint.Checkpoint) error {
	if earlier.Origin != t.Origin {
		return fmt.Errorf("%w: a head of %q", merkle.ErrProof, earlier.Origin)
	}
	proof, err := t.tree.Consistency(earlier.Size, t.Size)
	if err != nil {
		return err
	}
	return merkle.VerifyConsistency(t.engine, earlier.Size, t.Size, proof, earlier.Root, t.Root)
}

// A builder makes the tiles of a tree from its leaf hashes.
type builder struct {
	engine gm.Engine
	rows   [][]gm.Digest // by level, the tile that is being filled
	size   uint64
	put    func(path string, tile []byte) error
}

// resume returns the builder of a tree that goes on behind the last full tile of leaves, and
// where that is.
func resume(e gm.Engine, t *Tree, put func(string, []byte) error) (*builder, error) {
	b := &builder{engine: e, put: put}
	if t == nil {
		return b, nil
	}
	b.size = t.Size &^ (merkle.TileWidth - 1)
	for level := 1; t.Size>>(tileBits*level) > 0; level++ {
		for len(b.rows) <= level {
			b.rows = append(b.rows, nil)
		}
		count := t.Size >> (tileBits * level)
		if count%merkle.TileWidth == 0 {
			continue
		}
		row, err := t.read(level, count/merkle.TileWidth)
		if err != nil {
			return nil, err
		}
		for ; len(row) > 0; row = row[gm.HashSize:] {
			b.rows[level] = append(b.rows[level], gm.Digest(row[:gm.HashSize]))
		}
	}
	return b, nil
}

// add takes the next leaf's hash.
func (b *builder) add(hash gm.Digest) error {
	at := b.size
	b.size++
	for level := 0; ; level++ {
		if level == len(b.rows) {
			b.rows = append(b.rows, nil)
		}
		b.rows[level] = append(b.rows[level], hash)
		if len(b.rows[level]) < merkle.TileWidth {
			return nil
		}
		if err := b.put(tilePath(level, at/merkle.TileWidth, merkle.TileWidth), flat(b.rows[level])); err != nil {
			return err
		}
		at, hash, b.rows[level] = at/merkle.TileWidth, merkle.Root(b.engine, b.rows[level]), b.rows[level][:0]
	}
}

// finish hands out the tiles that are not full.
func (b *builder) finish() error {
	for level, row := range b.rows {
		if len(row) == 0 {
			continue
		}
		if err := b.put(tilePath(level, b.size>>(tileBits*(level+1)), len(row)), flat(row)); err != nil {
			return err
		}
	}
	return nil
}

func flat(row []gm.Digest) []byte {
	b := make([]byte, 0, len(row)*gm.HashSize)
	for _, h := range row {
		b = append(b, h[:]...)
	}
	return b
}

// hashes calls fn for the leaf hashes that come.
func hashes(from io.Reader, fn func(gm.Digest) error) error {
	for {
		var h gm.Digest
		if _, err := io.ReadFull(from, h[:]); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := fn(h); err != nil {
			return err
		}
	}
}
