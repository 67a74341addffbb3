// Package merkle hashes the ledger's entries into a tree of the shape of RFC
// 9162 section 2.1, with SM3 (GB/T 32905) in the place of SHA-256, and makes
// and checks inclusion and consistency proofs.
//
// A Tree keeps every hash of a complete subtree, 64 bytes a leaf, so that a
// proof costs one look-up a level: its right edge in memory, the rest in tiles that
// never change once they are complete. The verifying functions trust none of their
// arguments but the root.
package merkle

import (
	"errors"
	"fmt"
	"math/bits"

	"xinqiao/crypto/gm"
)

// Errors of this package.
var (
	// ErrProof reports a proof that does not lead to the root it should.
	ErrProof = errors.New("invalid Merkle proof")
	// ErrRange reports an index or a size that the tree does not have.
	ErrRange = errors.New("outside the tree")
	// errTile reports a stored tile that is not one.
	errTile = errors.New("a stored tile is damaged")
)

// LeafHash returns SM3(0x00 || data): the hash of one leaf.
func LeafHash(e gm.Engine, data []byte) gm.Digest { return e.Sum([]byte{0}, data) }

// NodeHash returns SM3(0x01 || left || right): the hash of an inner node.
func NodeHash(e gm.Engine, left, right gm.Digest) gm.Digest {
	return e.Sum([]byte{1}, left[:], right[:])
}

// Root returns the root over leaf hashes by the recursive definition of RFC 9162
// section 2.1.1. The empty tree's root is SM3 of the empty string.
func Root(e gm.Engine, leaves []gm.Digest) gm.Digest {
	switch len(leaves) {
	case 0:
		return e.Sum()
	case 1:
		return leaves[0]
	}
	k := 1 << (bits.Len(uint(len(leaves)-1)) - 1) // the largest power of two below len
	return NodeHash(e, Root(e, leaves[:k]), Root(e, leaves[k:]))
}

// VerifyInclusion checks that leaf stands at index in the tree of size leaves
// with root (RFC 9162 section 2.1.3.2). Any failure is ErrProof.
func VerifyInclusion(e gm.Engine, leaf gm.Digest, index, size uint64, path []gm.Digest, root gm.Digest) error {
	if index >= size {
		return fmt.Errorf("index %d in a tree of %d: %w", index, size, ErrProof)
	}
	fn, sn, r := index, size-1, leaf
	for _, p := range path {
		if sn == 0 {
			return fmt.Errorf("a path of %d hashes is too long: %w", len(path), ErrProof)
		}
		if fn&1 == 1 || fn == sn {
			r = NodeHash(e, p, r)
			for fn&1 == 0 && fn != 0 {
				fn, sn = fn>>1, sn>>1
			}
		} else {
			r = NodeHash(e, r, p)
		}
		fn, sn = fn>>1, sn>>1
	}
	if sn != 0 {
		return fmt.Errorf("a path of %d hashes is too short: %w", len(path), ErrProof)
	}
	if r != root {
		return fmt.Errorf("root hash mismatch: %w", ErrProof)
	}
	return nil
}

// VerifyConsistency checks that the tree of old leaves with oldRoot is a prefix
// of the tree of size leaves with newRoot (RFC 9162 section 2.1.4.2). The empty
// tree is a prefix of every tree; its root must still be SM3 of nothing. Any
// failure is ErrProof.
func VerifyConsistency(e gm.Engine, old, size uint64, proof []gm.Digest, oldRoot, newRoot gm.Digest) error {
	switch {
	case old > size:
		return fmt.Errorf("a tree of %d shrank to %d: %w", old, size, ErrProof)
	case old == size && (oldRoot != newRoot || len(proof) != 0):
		return fmt.Errorf("two roots of a tree of %d: %w", size, ErrProof)
	case old == 0 && (oldRoot != e.Sum() || len(proof) != 0):
		return fmt.Errorf("not the empty tree's root: %w", ErrProof)
	case old == 0 || old == size:
		return nil
	case len(proof) == 0:
		return fmt.Errorf("an empty proof: %w", ErrProof)
	}
	if old&(old-1) == 0 {
		proof = append([]gm.Digest{oldRoot}, proof...)
	}
	fn, sn := old-1, size-1
	for fn&1 == 1 {
		fn, sn = fn>>1, sn>>1
	}
	fr, sr := proof[0], proof[0]
	for _, c := range proof[1:] {
		if sn == 0 {
			return fmt.Errorf("the proof is too long: %w", ErrProof)
		}
		if fn&1 == 1 || fn == sn {
			fr, sr = NodeHash(e, c, fr), NodeHash(e, c, sr)
			for fn&1 == 0 && fn != 0 {
				fn, sn = fn>>1, sn>>1
			}
		} else {
			sr = NodeHash(e, sr, c)
		}
		fn, sn = fn>>1, sn>>1
	}
	if sn != 0 {
		return fmt.Errorf("the proof is too short: %w", ErrProof)
	}
	if fr != oldRoot || sr != newRoot {
		return fmt.Errorf("root hash mismatch: %w", ErrProof)
	}
	return nil
}
