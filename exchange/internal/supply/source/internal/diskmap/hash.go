package diskmap

import (
	"crypto/rand"
	"encoding/binary"
)

// seed selects a hash function. Unlike a maphash.Seed, it can be saved.
type seed uint64

func newSeed() seed {
	var b [8]byte
	rand.Read(b[:])
	return seed(binary.BigEndian.Uint64(b[:]))
}

// hashKey is FNV-1a from a random basis, mixed so that the top bits depend on the last bytes. It only orders the keys:
// a collision costs time, and hashes are stored encrypted.
func hashKey[T string | []byte](s seed, key T) uint64 {
	h := uint64(s)
	for i := range len(key) {
		h = (h ^ uint64(key[i])) * 0x100000001b3
	}
	return (h ^ h>>32) * 0x9e3779b97f4a7c15
}
