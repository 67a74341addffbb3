package table

import (
	"bytes"
	"compress/flate"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync"
)

const (
	stringBlock = 8 << 10
	stringCache = 4 << 20
	stringEnd   = "\xff" // never part of UTF-8
	stringSize  = 16     // of a string's header
)

// stringTable holds the shared strings in compressed blocks: those of a large register would not fit in memory as they
// are. Rows mostly use them in order, so a small cache is enough.
type stringTable struct {
	unused  []byte // the rest of the memory for blocks
	free    func() // releases that memory; the table must not be used afterwards
	blocks  [][]byte
	ends    []int // the number of strings up to the end of each block
	count   int
	pending []byte // the strings after the last block
	writer  *flate.Writer

	reader io.Reader
	cache  map[int][]string // by block
	cached int              // bytes
}

func newStringTable() (*stringTable, error) {
	memory, free, err := reserve(maxRetained)
	if err != nil {
		return nil, fmt.Errorf("reserve memory for the workbook: %w", err)
	}
	writer, _ := flate.NewWriter(nil, flate.BestSpeed) // fails only for an invalid level
	t := &stringTable{unused: memory, free: sync.OnceFunc(free), writer: writer, reader: flate.NewReader(nil),
		cache: map[int][]string{}}
	runtime.AddCleanup(t, func(free func()) { free() }, t.free) // for a Reader that is not closed
	return t, nil
}

func (t *stringTable) add(text string, memory *budget) (err error) {
	if len(t.pending)+len(text) > stringBlock {
		err = t.flush(memory)
	}
	t.pending = append(append(t.pending, text...), stringEnd...)
	t.count++
	return err
}

// flush makes the added strings available to get.
func (t *stringTable) flush(memory *budget) error {
	var out bytes.Buffer
	t.writer.Reset(&out)
	_, _ = t.writer.Write(t.pending) // writing to a buffer cannot fail
	_ = t.writer.Close()
	if err := memory.spend(out.Len()+128, "shared strings"); err != nil {
		return err
	}
	block := t.unused[:copy(t.unused, out.Bytes())]
	t.unused = t.unused[len(block):]
	t.blocks, t.ends, t.pending = append(t.blocks, block), append(t.ends, t.count), t.pending[:0]
	return nil
}

func (t *stringTable) get(i int) (string, error) {
	if i < 0 || i >= t.count {
		return "", errDamaged
	}
	n, _ := slices.BinarySearch(t.ends, i+1)
	list, ok := t.cache[n]
	if !ok {
		_ = t.reader.(flate.Resetter).Reset(bytes.NewReader(t.blocks[n]), nil) // never fails
		text, err := io.ReadAll(t.reader)
		if err != nil {
			return "", err
		}
		if t.cached > stringCache {
			t.cache, t.cached = map[int][]string{}, 0
		}
		list = strings.Split(string(text[:len(text)-1]), stringEnd)
		t.cache[n], t.cached = list, t.cached+len(text)+stringSize*len(list)
	}
	return strings.Clone(list[len(list)-(t.ends[n]-i)]), nil // a substring would keep the block alive
}
