// Package chunks reads attachments, which are stored and transferred in chunks.
package chunks

import (
	"bytes"
	"io"

	"xinqiao/exchange"
)

// ReadAll is io.ReadAll for a body that is announced to have length bytes, or -1. It reads a chunk, with or without its
// envelope, into one buffer. A longer announcement reserves no more than that.
func ReadAll(r io.Reader, length int64) ([]byte, error) { return ReadInto(nil, r, length) }

// ReadInto is ReadAll that overwrites buffer, if it is large enough.
func ReadInto(buffer []byte, r io.Reader, length int64) ([]byte, error) {
	const envelope = 4096
	body := bytes.NewBuffer(buffer[:0])
	body.Grow(int(min(length, exchange.PieceSize+envelope)) + bytes.MinRead)
	_, err := body.ReadFrom(r)
	return body.Bytes(), err
}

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
