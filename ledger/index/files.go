package index

import (
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/bits"
	"os"
	"path/filepath"

	"xinqiao/ledger/durable"
)

const (
	// shardSegments is how many segments share a directory: those of one ledger shard of the usual size.
	shardSegments = 1 << 20 / segmentWidth

	nonceSize  = 12
	sealedMore = nonceSize + 16
	headerSize = sealedMore + nonceSize + 4*int(partCount)
)

// files reads and writes segment files.
type files struct {
	Config
	keys   keys        // changed only under both of the index's locks
	aead   cipher.AEAD // under keys.Data
	caches [2]cache    // by use
}

func (f *files) path(number uint64) string {
	return filepath.Join(f.Dir, fmt.Sprintf("%06d", number/shardSegments), fmt.Sprintf("%03d.seg", number%shardSegments))
}

// label binds a ciphertext to its segment, to one writing of the file, and to its place in it.
func label(number uint64, writing []byte, kind partKind) []byte {
	return append(append(binary.BigEndian.AppendUint64(nil, number), writing...), byte(kind))
}

func random(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never fails
	return b
}

func (f *files) seal(out, plain, label []byte) []byte {
	nonce := random(nonceSize)
	return f.aead.Seal(append(out, nonce...), nonce, plain, label)
}

// padded rounds a length up, so that a file's size does not tell whether a few details share a value.
func padded(n int) int {
	step := 1 << bits.Len(uint(n))
	if n > 64<<10 {
		step /= 8
	}
	step = max(step, 4<<10)
	return (n/step + 1) * step
}

// write replaces a segment's file.
func (f *files) write(number uint64, parts [partCount][]byte, t *tallies) error {
	writing, private := random(nonceSize), 0
	header, body := writing, []byte(nil)
	for kind, plain := range parts {
		header = binary.BigEndian.AppendUint32(header, uint32(len(plain)))
		body = f.seal(body, plain, label(number, writing, partKind(kind)))
		if partKind(kind) >= partPurposes {
			private += len(plain)
		}
	}
	trailer := f.sealTallies(number, writing, t)
	body = append(body, trailer...)
	private += len(trailer)
	content := append(f.seal(nil, header, label(number, nil, partCount)), body...)
	content = append(content, random(padded(private)-private)...)
	path := f.path(number)
	if err := makeDir(filepath.Dir(path)); err != nil {
		return err
	}
	return durable.Replace(path, 0o600, durable.Bytes(content), nil)
}

func makeDir(path string) error {
	if err := os.Mkdir(path, 0o700); errors.Is(err, fs.ErrExist) {
		return nil
	} else if err != nil {
		return err
	}
	return durable.SyncDir(filepath.Dir(path))
}

// read returns one part of a segment's file.
func (f *files) read(number uint64, kind partKind) (p part, err error) {
	file, err := os.Open(f.path(number))
	if err == nil {
		defer file.Close()
		p, err = f.readPart(file, number, kind)
	}
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, io.EOF) {
		err = fmt.Errorf("%w: the file is missing or short", ErrDamaged)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", f.path(number), err)
	}
	return p, nil
}

func (f *files) readPart(file io.ReaderAt, number uint64, kind partKind) (part, error) {
	header, err := f.unseal(file, 0, headerSize, label(number, nil, partCount))
	if err != nil {
		return nil, err
	}
	offset := offsetOf(header, kind)
	plain, err := f.unseal(file, offset, offsetOf(header, kind+1)-offset, label(number, header[:nonceSize], kind))
	if err != nil {
		return nil, err
	}
	return decodePart(kind, plain)
}

// offsetOf returns where a part begins, or for partCount, where the last one ends.
func offsetOf(header []byte, kind partKind) int {
	offset := headerSize
	for k := range kind {
		offset += sealedMore + int(binary.BigEndian.Uint32(header[nonceSize+4*int(k):]))
	}
	return offset
}

func (f *files) unseal(file io.ReaderAt, offset, size int, label []byte) ([]byte, error) {
	b := make([]byte, size)
	if _, err := file.ReadAt(b, int64(offset)); err != nil {
		return nil, err
	}
	plain, err := f.aead.Open(b[nonceSize:nonceSize], b[:nonceSize], b[nonceSize:], label)
	if err != nil {
		return nil, fmt.Errorf("%w: it does not decrypt", ErrDamaged)
	}
	return plain, nil
}

// cachedPart is read behind the caches, for a segment that is not the newest.
func (f *files) cachedPart(v *view, kind partKind) (part, error) {
	key := partKey{v.number, kind}
	for i := range f.caches {
		if p := f.caches[i].get(key); p != nil {
			return p, nil
		}
	}
	p, err := f.read(v.number, kind)
	if err != nil {
		return nil, err
	}
	if s, ok := p.(*summary); ok && !s.complete {
		return nil, f.outdated(v.number)
	}
	f.caches[v.use].put(key, p)
	return p, nil
}

func (f *files) outdated(number uint64) error {
	return fmt.Errorf("read %s: %w: it is an older copy", f.path(number), ErrDamaged)
}

// readSegment reads a segment that is to be changed.
func (f *files) readSegment(number uint64) (*segment, error) {
	var parts [partCount]part
	for _, kind := range []partKind{partSummary, partRows, partIDs, partDetails} {
		var err error
		if parts[kind], err = f.read(number, kind); err != nil {
			return nil, err
		}
	}
	for i := range f.caches {
		f.caches[i].drop(number)
	}
	s := &segment{summary: parts[partSummary].(*summary), rows: parts[partRows].(*rows), ids: *parts[partIDs].(*ids)}
	s.compiled.Store(parts[partDetails].(*details))
	return s, nil
}
