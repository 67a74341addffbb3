package diskmap

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"

	"xinqiao/crypto/gm"
)

// A saved Map is its pages, a sealed trailer, the trailer's wrapped key, and the lengths of those two (4 bytes each).
// Only the program that has saved a Map may load it.
const maxTrailer, maxWrappedKey = 256 << 20, 1 << 10

// trailer is followed by the caller's metadata, both in gob.
type trailer struct {
	Key   []byte // of the pages
	Seed  seed
	First []uint64
	Ends  []int64
}

// Save writes the map with metadata. All of it is encrypted under a key that wrap must encrypt and authenticate.
func (m *Map) Save(w io.Writer, e gm.Engine, wrap func(key []byte) ([]byte, error), metadata any) error {
	p, key := m.pages, make([]byte, gm.SM4KeySize)
	rand.Read(key)
	aead, keyErr := e.NewAEAD(key)
	wrapped, err := wrap(key)
	var plain bytes.Buffer
	encoder := gob.NewEncoder(&plain)
	err = errors.Join(keyErr, err, encoder.Encode(trailer{p.key, m.seed, m.first, p.ends}), encoder.Encode(metadata))
	if err != nil {
		return err
	}
	sealed := aead.Seal(nil, nonce(0), plain.Bytes(), nil)
	tail := binary.BigEndian.AppendUint64(append(sealed, wrapped...), uint64(len(sealed))<<32|uint64(len(wrapped)))
	_, err = io.Copy(w,
		io.MultiReader(io.NewSectionReader(p.file, 0, p.written), bytes.NewReader(p.pending), bytes.NewReader(tail)))
	return err
}

// Load opens a saved map and decodes its metadata. It reads no page: Find authenticates those that it needs.
func Load(path string, e gm.Engine, unwrap func([]byte) ([]byte, error), metadata any) (_ *Map, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			_ = f.Close() // it was only read
		}
	}()
	end, err := f.Seek(0, io.SeekEnd)
	cutLast := func(n, limit uint32) []byte {
		b := make([]byte, min(n, limit))
		if end -= int64(n); err == nil && (n > limit || end < 0) {
			err = fmt.Errorf("%w: it is truncated or damaged", ErrStorage)
		} else if err == nil {
			_, err = f.ReadAt(b, end)
		}
		return b
	}
	lengths := cutLast(8, 8)
	key := cutLast(binary.BigEndian.Uint32(lengths[4:]), maxWrappedKey)
	if err == nil {
		key, err = unwrap(key)
	}
	if err != nil {
		return nil, err
	}
	sealed := cutLast(binary.BigEndian.Uint32(lengths), uint32(min(end, maxTrailer)))
	aead, keyErr := e.NewAEAD(key)
	if err = errors.Join(err, keyErr); err != nil {
		return nil, err
	}
	plain, err := aead.Open(sealed[:0], nonce(0), sealed, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: its trailer is damaged", ErrStorage)
	}
	var t trailer
	decoder := gob.NewDecoder(bytes.NewReader(plain))
	if err := errors.Join(decoder.Decode(&t), decoder.Decode(metadata)); err != nil {
		return nil, err
	}
	if len(t.Ends) > 0 && t.Ends[len(t.Ends)-1] != end {
		return nil, fmt.Errorf("%w: its pages have the wrong length", ErrStorage)
	}
	if aead, err = e.NewAEAD(t.Key); err != nil {
		return nil, err
	}
	return &Map{t.Seed, &pages{key: t.Key, aead: aead, ends: t.Ends, written: end, file: f}, t.First}, nil
}
