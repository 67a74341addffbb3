package diskmap

import (
	"bytes"
	"cmp"
	"container/heap"
	"context"
	"encoding/binary"
	"errors"
	"math/bits"
	"slices"

	"xinqiao/crypto/gm"
)

// limits are sizes in bytes. One record may exceed each.
type limits struct {
	page   int
	buffer int // of sealed pages in memory
	run    int // of records that are sorted in memory
}

// Builder collects the entries of a Map with an external merge sort.
type Builder struct {
	seed    seed
	records []byte // of the current run; each is a field with the key, then the value
	slots   []slot
	runs    *pages
	ends    []int // page after each run
	result  *pages
}

// slot locates a record in Builder.records.
type slot struct {
	hash       uint64
	start, end uint32
}

// NewBuilder returns an empty builder whose temporary files are in dir. If dir is empty, missing or not writable by
// this user, they are in /var/tmp, or on Windows in the user's temporary directory. A lookup decrypts one page of
// pageSize bytes, and each page takes 16 bytes of memory.
func NewBuilder(e gm.Engine, dir string, pageSize int) (*Builder, error) {
	return newBuilder(e, dir, limits{page: pageSize, buffer: 2 << 20, run: 20 << 20})
}

func newBuilder(e gm.Engine, dir string, l limits) (*Builder, error) {
	runs, err := newPages(e, dir, l)
	if err != nil {
		return nil, err
	}
	result, err := newPages(e, dir, l)
	return &Builder{seed: newSeed(), runs: runs, result: result}, err
}

// Add copies an entry. After an error the builder can only be closed.
func (b *Builder) Add(key string, value []byte) error {
	start := len(b.records)
	b.records = append(Append(grow(b.records, binary.MaxVarintLen64+len(key)+len(value), b.runs.run), key), value...)
	added := slot{hashKey(b.seed, key), uint32(start), uint32(len(b.records))}
	b.slots = append(grow(b.slots, 1, b.runs.run), added)
	if len(b.records) < b.runs.run {
		return nil
	}
	return b.spill()
}

// grow makes room for n more elements. It doubles s up to limit: the smaller steps of append copy much more.
func grow[E any](s []E, n, limit int) []E {
	if len(s)+n <= cap(s) {
		return s
	}
	return append(make([]E, 0, min(2*len(s), max(limit, len(s)))+n), s...)
}

// sortSlots first partitions the slots in place by the top bits of the hash, which saves most comparisons.
func (b *Builder) sortSlots() {
	slots := b.slots
	width := bits.Len(uint(len(slots) / 4))
	next, end := make([]int32, 1<<width), make([]int32, 1<<width)
	for _, s := range slots {
		end[s.hash>>(64-width)]++
	}
	for i := 1; i < len(end); i++ {
		next[i], end[i] = end[i-1], end[i-1]+end[i]
	}
	var start int32
	for i := range end {
		for next[i] < end[i] {
			part := slots[next[i]].hash >> (64 - width)
			slots[next[i]], slots[next[part]] = slots[next[part]], slots[next[i]]
			next[part]++
		}
		slices.SortFunc(slots[start:end[i]], func(x, y slot) int {
			if x.hash != y.hash {
				return cmp.Compare(x.hash, y.hash)
			}
			return bytes.Compare(b.records[x.start:x.end], b.records[y.start:y.end])
		})
		start = end[i]
	}
}

// spill writes the current run, ordered by the hash of the key and then by the records' bytes.
func (b *Builder) spill() error {
	b.sortSlots()
	for _, s := range b.slots {
		if err := b.runs.add(b.records[s.start:s.end]); err != nil {
			return err
		}
	}
	b.records, b.slots = b.records[:0], b.slots[:0]
	err := b.runs.endPage()
	b.ends = append(b.ends, len(b.runs.ends))
	return err
}

// Build returns a Map of the entries that keep accepts. keep sees the values of a key together and in byte order; its
// arguments are valid during the call.
func (b *Builder) Build(ctx context.Context, keep func(key, value []byte) bool) (*Map, error) {
	m := &Map{seed: b.seed, pages: b.result}
	emit := func(hash uint64, record []byte) error {
		if !keep(Cut(record)) {
			return nil
		}
		if len(m.pages.open) == 0 {
			m.first = append(m.first, hash)
		}
		return m.pages.add(record)
	}
	b.sortSlots() // the last run stays in memory
	err := b.merge(ctx, emit)
	if err == nil {
		err = m.pages.finish()
	}
	if err != nil {
		return nil, err
	}
	b.result = nil
	return m, nil
}

// Close deletes the builder's files. A Map that it has built stays open.
func (b *Builder) Close() error {
	err := b.runs.close()
	if b.result != nil {
		err = errors.Join(err, b.result.close())
	}
	return err
}

// cursor is a position in a run.
type cursor struct {
	page, end int    // the next page to read, and the one after the run
	slots     []slot // the rest of the run that is in memory
	buf, rest []byte
	record    []byte // nil at the end
	hash      uint64
}

func (b *Builder) advance(ctx context.Context, c *cursor) (err error) {
	if len(c.slots) > 0 {
		next := c.slots[0]
		c.slots = c.slots[1:]
		c.record = b.records[next.start:next.end]
		c.hash = next.hash
		return nil
	}
	if len(c.rest) == 0 {
		if c.record = nil; c.page == c.end || ctx.Err() != nil {
			return ctx.Err()
		}
		if c.buf, err = b.runs.read(c.buf, c.page); err != nil {
			return err
		}
		c.page, c.rest = c.page+1, c.buf
	}
	c.record, c.rest = Cut(c.rest)
	key, _ := Cut(c.record)
	c.hash = hashKey(b.seed, key)
	return nil
}

func (b *Builder) merge(ctx context.Context, emit func(hash uint64, record []byte) error) error {
	runs := []*cursor{{slots: b.slots}}
	start := 0
	for _, end := range b.ends {
		runs = append(runs, &cursor{page: start, end: end})
		start = end
	}
	var open cursors
	for _, c := range runs {
		if err := b.advance(ctx, c); err != nil {
			return err
		}
		if c.record != nil {
			heap.Push(&open, c)
		}
	}
	for len(open) > 0 {
		c := open[0]
		if err := emit(c.hash, c.record); err != nil {
			return err
		}
		if err := b.advance(ctx, c); err != nil {
			return err
		}
		if c.record == nil {
			heap.Pop(&open)
		} else {
			heap.Fix(&open, 0)
		}
	}
	return nil
}

// cursors implements heap.Interface in the order of spill.
type cursors []*cursor

func (h cursors) Len() int      { return len(h) }
func (h cursors) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *cursors) Push(c any)   { *h = append(*h, c.(*cursor)) }

func (h cursors) Less(i, j int) bool {
	if h[i].hash != h[j].hash {
		return h[i].hash < h[j].hash
	}
	return bytes.Compare(h[i].record, h[j].record) < 0
}

func (h *cursors) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
