package export

import (
	"context"
	"errors"
	"hash"
	"hash/maphash"
	"io"
	"time"

	"xinqiao/exchange/internal/supply/source"
)

const pinnedBlock = 256 << 10

var errChanged = errors.New("it changed while it was read: write the hash after the export is complete")

// pinnedFile reads a file as it was when it was hashed, or fails. A department may overwrite the file at any time.
// It is not safe for concurrent use.
type pinnedFile struct {
	ctx  context.Context
	file io.ReaderAt
	size int64
	seed maphash.Seed
	sums []uint64 // of each block

	modified time.Time

	block  []byte
	number int   // of block
	err    error // the first failure; it says nothing about the content that was hashed
}

// pin writes the whole file to h.
func pin(ctx context.Context, file io.ReaderAt, size int64, h hash.Hash) (*pinnedFile, error) {
	p := &pinnedFile{ctx: ctx, file: file, size: size, seed: maphash.MakeSeed(),
		block: make([]byte, min(size, pinnedBlock))}
	for n := 0; int64(n)*pinnedBlock < size; n++ {
		if err := p.load(n); err != nil {
			return nil, err
		}
		h.Write(p.block)
		p.sums = append(p.sums, maphash.Bytes(p.seed, p.block))
	}
	return p, nil
}

func (p *pinnedFile) load(n int) error {
	source.Yield(p.ctx)
	start := int64(n) * pinnedBlock
	p.number, p.block = n, p.block[:min(p.size-start, pinnedBlock)]
	switch read, err := p.file.ReadAt(p.block, start); {
	case read == len(p.block):
		return p.ctx.Err()
	case err == io.EOF:
		return errChanged
	default:
		return err
	}
}

// ReadAt implements io.ReaderAt.
func (p *pinnedFile) ReadAt(b []byte, offset int64) (read int, err error) {
	for p.err == nil && read < len(b) {
		if offset >= p.size {
			return read, io.EOF
		}
		if n := int(offset / pinnedBlock); n != p.number {
			if p.err = p.load(n); p.err == nil && maphash.Bytes(p.seed, p.block) != p.sums[n] {
				p.err = errChanged
			}
			continue
		}
		n := copy(b[read:], p.block[offset%pinnedBlock:])
		read, offset = read+n, offset+int64(n)
	}
	return read, p.err
}
