package diskmap

import (
	"io"

	"xinqiao/crypto/gm"
)

// A Spool is a sequence of blocks in an encrypted temporary file, like that of a Map. Once all blocks are added, it is
// safe for concurrent use.
type Spool struct{ pages *pages }

// NewSpool returns an empty Spool. Its file is created in dir with the first block.
func NewSpool(e gm.Engine, dir string) (*Spool, error) {
	p, err := newPages(e, dir, limits{})
	return &Spool{p}, err
}

// Add appends a block.
func (s *Spool) Add(block []byte) error { return s.pages.add(block) }

// Write implements io.Writer with Add.
func (s *Spool) Write(block []byte) (int, error) { return len(block), s.Add(block) }

// Reader reads all blocks in order.
func (s *Spool) Reader() io.Reader { return &spoolReader{spool: s} }

type spoolReader struct {
	spool *Spool
	next  int
	rest  []byte
}

func (r *spoolReader) Read(b []byte) (n int, err error) {
	if len(r.rest) == 0 {
		if r.next == len(r.spool.pages.ends) {
			return 0, io.EOF
		}
		r.rest, err = r.spool.Block(r.next)
		r.next++
	}
	n = copy(b, r.rest)
	r.rest = r.rest[n:]
	return n, err
}

// Finish releases the buffers after the last block.
func (s *Spool) Finish() error { return s.pages.finish() }

// Block returns block n, which must exist.
func (s *Spool) Block(n int) ([]byte, error) {
	page, err := s.pages.read(nil, n)
	if err != nil {
		return nil, err
	}
	block, _ := Cut(page)
	return block, nil
}

// Close deletes the file.
func (s *Spool) Close() error { return s.pages.close() }
