// Package diskmap is an immutable multimap that is built and read in bounded memory.
//
// What exceeds a few MiB goes to temporary files, in pages sealed with SM4-GCM under a key that exists only in memory.
// The operating system deletes the files when they are closed or the process ends, however it ends. A damaged page is
// an error, never a missing key. Save and Load keep a Map beyond the process.
package diskmap

import (
	"errors"
	"slices"
)

// ErrStorage is wrapped by every failure to write or read a file, including damage.
var ErrStorage = errors.New("the index file failed")

// Map is safe for concurrent use until it is closed.
type Map struct {
	seed  seed
	pages *pages
	first []uint64 // hash of the first key on each page
}

// Find calls visit with each value of key, in byte order. A value is valid during the call. After an error the values
// are incomplete.
func (m *Map) Find(key string, visit func(value []byte)) error {
	hash := hashKey(m.seed, key)
	n, _ := slices.BinarySearch(m.first, hash)
	var buf []byte
	for n = max(0, n-1); n < len(m.first) && m.first[n] <= hash; n++ {
		var err error
		if buf, err = m.pages.read(buf, n); err != nil {
			return err
		}
		for rest := buf; len(rest) > 0; {
			var record []byte
			record, rest = Cut(rest)
			if k, value := Cut(record); string(k) == key {
				visit(value)
			}
		}
	}
	return nil
}

// Size returns the length of the pages in bytes.
func (m *Map) Size() int64 { return m.pages.written + int64(len(m.pages.pending)) }

// Close closes the file, which deletes a temporary one.
func (m *Map) Close() error { return m.pages.close() }
