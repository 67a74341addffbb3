// Package chunks gives random access to an attachment that is stored in chunks.
package chunks

import (
	"io"

	"xinqiao/exchange"
)

// A Reader reads a file at any place, a piece at a time.
type Reader struct {
	size  int64
	piece func(n int) ([]byte, error)

	at   int // which piece last is, from 1
	last []byte
}

// NewReader returns a reader of a file whose chunks come from piece, counted from 0.
func NewReader(size int64, piece func(n int) ([]byte, error)) *Reader {
	return &Reader{size: size, piece: piece}
}

// ReadAt is for one reader at a time.
func (r *Reader) ReadAt(b []byte, off int64) (n int, err error) {
	for n < len(b) {
		if off < 0 || off >= r.size {
			return n, io.EOF
		}
		if i := int(off / exchange.PieceSize); i+1 != r.at {
			if r.last, err = r.piece(i); err != nil {
				return n, err
			}
			r.at = i + 1
		}
		got := copy(b[n:], r.last[off%exchange.PieceSize:])
		n, off = n+got, off+int64(got)
	}
	return n, nil
}
