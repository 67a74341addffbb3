package diskmap

import "xinqiao/crypto/gm"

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
