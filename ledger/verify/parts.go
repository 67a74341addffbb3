package verify

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
)

// Part is one leaf of a range, with what comes with it.
type Part struct {
	at    int64  // where it begins in its file
	Leaf  []byte `cbor:"1,keyasint"`
	Frame []byte `cbor:"2,keyasint,omitempty"` // record of the frame that it came in, if the leaf in front came in another
	Body  []byte `cbor:"3,keyasint,omitempty"` // of an access, if it is disclosed
}

// factPart is a fact in front of a range, on which a decision in it rested.
type factPart struct {
	Index uint64      `cbor:"1,keyasint"`
	Leaf  []byte      `cbor:"2,keyasint"`
	Frame []byte      `cbor:"3,keyasint"`
	Path  []gm.Digest `cbor:"4,keyasint"` // inclusion in the checkpoint's tree, lowest first
}

// partSize is what a part takes of memory beside its content, about: an attacker's may have none.
const partSize = 256

// size is how much of memory a part takes, about.
func (p Part) size() int { return partSize + len(p.Leaf) + len(p.Frame) + len(p.Body) }

func (p factPart) size() int { return partSize + len(p.Leaf) + len(p.Frame) + len(p.Path)*gm.HashSize }

// writePart puts a part into a file, its length in front.
func writePart(w io.Writer, p any) error {
	b, err := canon.Marshal(p)
	if err == nil && len(b) > canon.MaxSize {
		err = errors.New("an entry and its detail exceed the record size limit")
	}
	if err != nil {
		return err
	}
	_, err = w.Write(slices.Insert(b, 0, binary.BigEndian.AppendUint32(nil, uint32(len(b)))...))
	return err
}

// partsIn reads a file of parts.
type partsIn struct {
	from *bufio.Reader
	at   int64
}

func newPartsIn(r io.Reader) *partsIn { return &partsIn{from: bufio.NewReaderSize(r, 1<<16)} }

// next reads the next part into v, or returns io.EOF behind the last one.
func (r *partsIn) next(v any) error {
	var length [4]byte
	if _, err := io.ReadFull(r.from, length[:]); err != nil {
		return err
	}
	n := binary.BigEndian.Uint32(length[:])
	if n > canon.MaxSize {
		return errors.New("a record exceeds the size limit")
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(r.from, b); err != nil {
		return errors.Join(io.ErrUnexpectedEOF, err)
	}
	r.at += int64(len(length)) + int64(n)
	return canon.Unmarshal(b, v)
}

// leaf returns the next part of a range.
func (r *partsIn) leaf() (p Part, err error) {
	at := r.at
	err = r.next(&p)
	p.at = at
	return p, err
}
