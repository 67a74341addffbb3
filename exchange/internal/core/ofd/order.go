package ofd

import (
	"archive/zip"
	"encoding/binary"
)

// The marks of ZIP records (APPNOTE 4.3).
const (
	localHeader   = "PK\x03\x04"
	centralHeader = "PK\x01\x02"
)

// Order returns the offset of each entry. Some viewers read the directory and others the entries in turn, so it fails
// unless both find the same files, each once. It then returns the name at which they part.
func (c *Container) Order() (offsets map[*zip.File]int64, ambiguous string, ok bool) {
	for _, f := range c.Files {
		if c.File(f.Name) != f {
			return nil, f.Name, false
		}
	}
	listed := map[string][]*zip.File{}
	for _, f := range c.all {
		listed[Fold(f.Name)] = append(listed[Fold(f.Name)], f) // a directory may repeat
	}
	offsets = map[*zip.File]int64{}
	var at int64
	var name string
	for c.peek(at, 4) == localHeader {
		const fixed = 30
		header := []byte(c.peek(at, fixed))
		name = c.peek(at+fixed, int(binary.LittleEndian.Uint16(header[26:])))
		at += fixed + int64(len(name)) + int64(binary.LittleEndian.Uint16(header[28:]))
		same := listed[Fold(name)]
		if len(same) == 0 {
			return nil, name, false
		}
		f := same[0]
		listed[Fold(name)] = same[1:]
		if start, err := f.DataOffset(); err != nil || start != at {
			return nil, name, false
		}
		offsets[f] = at
		at = c.skipDescriptor(at + int64(f.CompressedSize64))
	}
	return offsets, name, len(offsets) == len(c.all) && c.peek(at, 4) == centralHeader
}

// skipDescriptor passes an optional data descriptor, which has an optional mark and sizes of 4 or 8 bytes.
func (c *Container) skipDescriptor(at int64) int64 {
	for _, size := range []int64{0, 12, 16, 20, 24} {
		if mark := c.peek(at+size, 4); mark == localHeader || mark == centralHeader {
			return at + size
		}
	}
	return at
}

// peek returns zeros for what it cannot read.
func (c *Container) peek(at int64, n int) string {
	b := make([]byte, n)
	_, _ = c.from.ReadAt(b, at) // Err reports a failure
	return string(b)
}
