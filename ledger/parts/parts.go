// Package parts stores a document that is too large for one ledger entry as a hash tree of small parts.
//
// A part is named by its digest, so two versions of a document share every part that has not changed, and the root's
// digest stands for the whole. A reader who needs one record reads only the parts on the path to it.
package parts

import (
	"errors"
	"fmt"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
)

// domain separates the digests of parts from all other hashes.
const domain = "xinqiao/part/v1"

// Limits, in bytes.
const (
	maxPart     = 48 << 10      // an encoded part
	maxDocument = canon.MaxSize // the data under one root
)

// fanout is the number of branches of a part: one for each value of a hexadecimal digit of the key.
const fanout = 16

// Errors of reading.
var (
	ErrMalformed = errors.New("malformed part")
	ErrMissing   = errors.New("a part is missing")
)

// A Part is a node of a tree. At most one of its fields is set.
type Part struct {
	// Branches divide the records by the next digit of their keys. A zero digest is an empty branch.
	Branches []gm.Digest `cbor:"1,keyasint,omitempty"`
	// Sequence lists parts whose data belongs together, in order.
	Sequence []gm.Digest `cbor:"2,keyasint,omitempty"`
	Data     []byte      `cbor:"3,keyasint,omitempty"`
}

// Digest returns the name of an encoded part.
func Digest(e gm.Engine, encoded []byte) gm.Digest { return e.Sum(gm.Preimage(domain, encoded)) }

// Decode reads an encoded part.
func Decode(encoded []byte) (Part, error) {
	var p Part
	if len(encoded) > maxPart {
		return Part{}, fmt.Errorf("%w: %d bytes are over the limit of %d", ErrMalformed, len(encoded), maxPart)
	}
	if err := canon.Unmarshal(encoded, &p); err != nil {
		return Part{}, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	set := min(len(p.Branches), 1) + min(len(p.Sequence), 1) + min(len(p.Data), 1)
	if set > 1 || len(p.Branches) != 0 && len(p.Branches) != fanout {
		return Part{}, fmt.Errorf("%w: want %d branches, a sequence or data", ErrMalformed, fanout)
	}
	return p, nil
}

// Children returns the parts that p refers to, in order.
func (p Part) Children() []gm.Digest {
	return slices.DeleteFunc(slices.Concat(p.Branches, p.Sequence), func(d gm.Digest) bool { return d == gm.Digest{} })
}

// branchOf returns the branch that a key takes at a depth.
func branchOf(key gm.Digest, depth int) int {
	if depth%2 == 0 {
		return int(key[depth/2] >> 4)
	}
	return int(key[depth/2] & 0xf)
}
