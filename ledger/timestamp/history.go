package timestamp

import (
	"errors"
	"fmt"
	"math/bits"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/rfc3161"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

// ErrNotStamped reports an entry that is newer than every stamp.
var ErrNotStamped = errors.New("no time-stamp covers the entry yet")

// A Record is a stamp as a node stores it.
type Record struct {
	Statement []byte `cbor:"1,keyasint"`
	Token     []byte `cbor:"2,keyasint"`
	// Time is the latest time at which the token can have been made, and Expires is when its certificate or one of that
	// certificate's issuers expires. Both are in Unix milliseconds.
	Time    int64     `cbor:"3,keyasint"`
	Expires int64     `cbor:"4,keyasint"`
	Signer  gm.Digest `cbor:"5,keyasint"` // the hash of the token's certificate
	// Subtrees are the roots of the perfect subtrees of the stamps' tree that end with this stamp, by height. With them,
	// a proof reads a few records instead of all.
	Subtrees []gm.Digest `cbor:"6,keyasint"`
}

// A History is one node's stamps, in the order in which it obtained them. Their checkpoints never shrink.
// Its methods read O(log Count) records for each stamp that they return or add.
type History struct {
	Engine gm.Engine
	Count  uint64
	Read   func(number uint64) (Record, error)
}

// A Ledger is the tree whose checkpoints are stamped.
type Ledger interface {
	Origin() string
	Root(size uint64) (gm.Digest, error)
	Consistency(old, size uint64) ([]gm.Digest, error)
}

// Next returns the statement that the next stamp makes about a checkpoint.
func (h History) Next(head checkpoint.Checkpoint) (Statement, error) {
	if h.Count == 0 {
		return Statement{Checkpoint: head, Earlier: h.Engine.Sum()}, nil
	}
	_, last, err := h.stamp(h.Count - 1)
	if err != nil {
		return Statement{}, err
	}
	if head.Size < last.Checkpoint.Size {
		return Statement{}, fmt.Errorf("the checkpoint has %d entries, but one with %d is already stamped",
			head.Size, last.Checkpoint.Size)
	}
	earlier, err := h.hash(0, h.Count)
	return Statement{Checkpoint: head, Number: h.Count, Earlier: earlier}, err
}

// Record returns what the caller stores as stamp number Count: a statement from Next, with its verified token.
func (h History) Record(s Statement, token []byte, v rfc3161.Verified) (Record, error) {
	r := Record{Statement: s.Encode(), Token: token, Time: v.NoLaterThan.UnixMilli(), Expires: v.Expires.UnixMilli(),
		Signer: h.Engine.Sum(v.Certificate)}
	r.Subtrees = []gm.Digest{leafHash(h.Engine, r.Statement, r.Token)}
	end := h.Count + 1
	for height := range bits.TrailingZeros64(end) {
		left, err := h.hash(end-2<<height, end-1<<height)
		if err != nil {
			return Record{}, err
		}
		r.Subtrees = append(r.Subtrees, merkle.NodeHash(h.Engine, left, r.Subtrees[height]))
	}
	return r, nil
}

// File returns the stamp file for an entry of the ledger's checkpoint of a size.
func (h History) File(l Ledger, size, entry uint64) (*File, error) {
	if entry >= size {
		return nil, fmt.Errorf("a checkpoint of %d entries does not have entry %d", size, entry)
	}
	first, err := h.search(0, func(_ Record, s Statement) bool { return s.Checkpoint.Size > entry })
	if err != nil {
		return nil, err
	}
	if first == h.Count {
		return nil, ErrNotStamped
	}
	stamps, err := h.renewed(first)
	if err != nil {
		return nil, err
	}
	root, err := l.Root(size)
	if err != nil {
		return nil, err
	}
	f := &File{Checkpoint: checkpoint.Checkpoint{Origin: l.Origin(), Size: size, Root: root}, Stamps: stamps}
	stamped := stamps[0].Statement.Checkpoint.Size
	stamps[0].Proof, err = l.Consistency(min(size, stamped), max(size, stamped))
	if err != nil {
		return nil, err
	}
	if err := f.checkProofs(h.Engine); err != nil {
		return nil, fmt.Errorf("the stored stamps do not fit this node's ledger: %w", err)
	}
	return f, nil
}

// renewed returns a stamp with the renewals that lead to the newest certificate. Each renewal is the last stamp made
// before the certificate of the previous one expired. If there is none, the stamps so far can no longer be verified,
// and the list starts again with the next stamp, which dates the same entries later.
func (h History) renewed(number uint64) ([]Stamp, error) {
	newest, _, err := h.stamp(h.Count - 1)
	if err != nil {
		return nil, err
	}
	var stamps []Stamp
	var proof []gm.Digest
	for len(stamps) < maxStamps {
		current, statement, err := h.stamp(number)
		if err != nil {
			return nil, err
		}
		stamps = append(stamps, Stamp{Statement: statement, Token: current.Token, Proof: proof})
		if current.Signer == newest.Signer && current.Expires == newest.Expires {
			return stamps, nil
		}
		tooLate, err := h.search(number+1, func(r Record, _ Statement) bool { return r.Time >= current.Expires })
		if err != nil {
			return nil, err
		}
		if tooLate == number+1 {
			stamps = nil
			proof = nil
			number++
			continue
		}
		if proof, err = h.inclusion(number, 0, tooLate-1); err != nil {
			return nil, err
		}
		number = tooLate - 1
	}
	return nil, fmt.Errorf("the stamp needs more than %d renewals", maxStamps-1)
}

// search returns the first number from start on whose stamp matches, or Count. All stamps after a match must match.
func (h History) search(start uint64, match func(Record, Statement) bool) (uint64, error) {
	for end := h.Count; start < end; {
		middle := start + (end-start)/2
		r, s, err := h.stamp(middle)
		if err != nil {
			return 0, err
		}
		if match(r, s) {
			end = middle
		} else {
			start = middle + 1
		}
	}
	return start, nil
}

func (h History) stamp(number uint64) (Record, Statement, error) {
	r, err := h.Read(number)
	if err != nil {
		return Record{}, Statement{}, err
	}
	s, err := ParseStatement(r.Statement)
	if err != nil || s.Number != number || len(r.Subtrees) != 1+bits.TrailingZeros64(number+1) {
		return Record{}, Statement{}, fmt.Errorf("stored stamp %d is damaged", number)
	}
	return r, s, nil
}

// hash returns the root over the stamps from start to end, which is a range that RFC 9162 splits a tree into.
func (h History) hash(start, end uint64) (gm.Digest, error) {
	if n := end - start; n&(n-1) == 0 {
		r, _, err := h.stamp(end - 1)
		if err != nil {
			return gm.Digest{}, err
		}
		return r.Subtrees[bits.TrailingZeros64(n)], nil
	}
	middle := split(start, end)
	left, leftErr := h.hash(start, middle)
	right, rightErr := h.hash(middle, end)
	return merkle.NodeHash(h.Engine, left, right), errors.Join(leftErr, rightErr)
}

// inclusion returns the path from a stamp to the root over the stamps from start to end.
func (h History) inclusion(number, start, end uint64) ([]gm.Digest, error) {
	if end-start == 1 {
		return nil, nil
	}
	middle := split(start, end)
	if number < middle {
		path, pathErr := h.inclusion(number, start, middle)
		sibling, err := h.hash(middle, end)
		return append(path, sibling), errors.Join(pathErr, err)
	}
	path, pathErr := h.inclusion(number, middle, end)
	sibling, err := h.hash(start, middle)
	return append(path, sibling), errors.Join(pathErr, err)
}

// split returns where the right subtree of a range of two or more leaves begins.
func split(start, end uint64) uint64 { return start + 1<<(bits.Len64(end-start-1)-1) }
