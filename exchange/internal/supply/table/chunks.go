package table

import (
	"encoding/binary"
	"io"
	"iter"
	"slices"

	"xinqiao/exchange"
)

const (
	chunkSize = 256 << 10
	maxRow    = 16 << 20 // bytes of one row that Stream holds in memory
)

// chunks reads a text file in pieces that end at line endings, so that no character and no CR LF is divided.
type chunks struct {
	file   io.ReaderAt
	size   int64
	step   int              // usual length of a piece
	order  binary.ByteOrder // of UTF-16; nil for the other encodings
	markup bool             // a piece may also end after a tag: a page can be one long line
	offset int64
	buf    []byte
}

func (c *chunks) done() bool { return c.offset == c.size }

// next returns the next piece, which is valid until the next call.
func (c *chunks) next() ([]byte, error) {
	for want := c.step; ; want *= 2 {
		n := int(min(int64(want), c.size-c.offset))
		c.buf = slices.Grow(c.buf[:0], n)[:n]
		if err := readAt(c.file, c.buf, c.offset); err != nil {
			return nil, err
		}
		last := c.offset+int64(n) == c.size
		if !last {
			n = c.lastEnd('\n')
		}
		if n == 0 && c.markup && want >= chunkSize {
			n = c.lastEnd('>')
		}
		if last || n > 0 {
			c.offset += int64(n)
			return c.buf[:n], nil
		}
		if want >= maxRow {
			return nil, exchange.Errorf("a line is longer than %d MiB: check that the file is a table", maxRow>>20)
		}
	}
}

// lastEnd returns the offset after the last terminator or lone CR in the buffer, or 0.
func (c *chunks) lastEnd(terminator uint16) int {
	width := 1
	if c.order != nil {
		width = 2
	}
	last := len(c.buf) - len(c.buf)%width
	for end := last; end > 0; end -= width {
		unit := uint16(c.buf[end-1])
		if c.order != nil {
			unit = c.order.Uint16(c.buf[end-2:])
		}
		if unit == terminator || unit == '\r' && end < last {
			return end
		}
	}
	return 0
}

// remaining yields the pieces that next has not returned yet, without consuming them. It stops after an error.
func (c chunks) remaining() iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for c.buf = nil; !c.done(); {
			if data, err := c.next(); !yield(data, err) || err != nil {
				return
			}
		}
	}
}

func readAt(file io.ReaderAt, b []byte, offset int64) error {
	n, err := file.ReadAt(b, offset)
	switch {
	case n == len(b):
		return nil
	case err == io.EOF: // which callers would take for the end of the table
		return io.ErrUnexpectedEOF
	}
	return err
}
