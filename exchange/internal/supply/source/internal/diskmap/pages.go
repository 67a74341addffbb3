package diskmap

import (
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/crypto/gm"
)

// pages is an append-only sequence of sealed pages of records. The number of a page is its nonce, so pages cannot be
// exchanged.
type pages struct {
	limits
	dir  string
	key  []byte
	aead cipher.AEAD
	ends []int64 // offset after each page

	open    []byte   // records of the page that is being filled
	pending []byte   // sealed pages that are not in the file
	written int64    // size of the file
	file    *os.File // nil until pending overflows
}

func newPages(e gm.Engine, dir string, l limits) (*pages, error) {
	key := make([]byte, gm.SM4KeySize)
	rand.Read(key)
	aead, err := e.NewAEAD(key)
	return &pages{limits: l, dir: dir, key: key, aead: aead}, err
}

func nonce(page int) []byte {
	return binary.BigEndian.AppendUint64(make([]byte, gm.NonceSize-8, gm.NonceSize), uint64(page))
}

func (p *pages) add(record []byte) error {
	if p.open = Append(p.open, record); len(p.open) < p.page {
		return nil
	}
	return p.endPage()
}

func (p *pages) endPage() error {
	if len(p.open) == 0 {
		return nil
	}
	p.pending = grow(p.pending, len(p.open)+p.aead.Overhead(), p.buffer)
	p.pending, p.open = p.aead.Seal(p.pending, nonce(len(p.ends)), p.open, nil), p.open[:0]
	if p.ends = append(p.ends, p.written+int64(len(p.pending))); len(p.pending) < p.buffer {
		return nil
	}
	return p.flush()
}

// finish ends writing. The pages stay in memory if there is no file yet.
func (p *pages) finish() error {
	err := p.endPage()
	if p.open = nil; err != nil || p.file == nil {
		return err
	}
	err = p.flush()
	p.pending = nil
	return err
}

func (p *pages) flush() (err error) {
	if p.file == nil {
		if p.file, err = create(p.dir); err != nil {
			return fmt.Errorf("%w: %w", ErrStorage, err)
		}
	}
	if _, err := p.file.Write(p.pending); err != nil {
		return fmt.Errorf("%w: %w", ErrStorage, err)
	}
	p.written, p.pending = p.written+int64(len(p.pending)), p.pending[:0]
	return nil
}

// read returns the records of page n, in buf if it is large enough.
func (p *pages) read(buf []byte, n int) ([]byte, error) {
	var start int64
	if n > 0 {
		start = p.ends[n-1]
	}
	size := int(p.ends[n] - start)
	buf = slices.Grow(buf[:0], size)[:size]
	if start >= p.written {
		copy(buf, p.pending[start-p.written:])
	} else if _, err := p.file.ReadAt(buf, start); err != nil {
		return nil, fmt.Errorf("%w: read page %d: %v", ErrStorage, n, err) // not %w: it may be io.EOF
	}
	buf, err := p.aead.Open(buf[:0], nonce(n), buf, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: page %d is damaged", ErrStorage, n)
	}
	return buf, nil
}

func (p *pages) close() error {
	if p.file == nil {
		return nil
	}
	return p.file.Close()
}

// create makes a temporary file in dir. It uses the system's directory if dir is missing or belongs to another user.
func create(dir string) (*os.File, error) {
	name := ".index-" + rand.Text()
	if dir != "" {
		f, err := createTransient(filepath.Join(dir, name))
		if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
			return f, err
		}
	}
	return createTransient(filepath.Join(systemDir(), name))
}
