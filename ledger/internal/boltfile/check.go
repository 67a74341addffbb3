// Package boltfile checks the structure of a bbolt file before bbolt opens it, and replaces its freelist.
//
// bbolt maps the file and trusts it. A truncated or overwritten file makes it fault or panic in a goroutine of its
// own, where no caller can recover.
package boltfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"math"
)

// ErrStructure means that a file is not a well-formed bbolt database.
var ErrStructure = errors.New("invalid database file")

// Version 2 of bbolt's file format, in the machine's byte order.
const (
	magic   = 0xED0CDAED
	version = 2

	pageHeader   = 16 // id (8), flags (2), count (2), overflow pages (4)
	metaSize     = 64 // see readMeta
	elementSize  = 16 // see element
	bucketHeader = 16 // root page (8), sequence (8); an inline bucket has root 0, and its page follows

	branchPage   = 0x01
	leafPage     = 0x02
	metaPage     = 0x04
	freelistPage = 0x10
	bucketValue  = 0x01 // flag of a leaf element

	noFreelist = math.MaxUint64
	maxDepth   = 64 // of pages and nested buckets
)

type meta struct {
	pageSize, root, freelist, pages, txid uint64

	raw [metaSize]byte
}

// Check reads every reachable page of a file of the given size. It returns ErrStructure or a read error. It does not
// notice changed values. No other process may write to the file meanwhile.
func Check(r io.ReaderAt, size int64) error {
	if size == 0 {
		return invalid("it is empty")
	}
	m, err := completeMeta(r, size)
	if err != nil {
		return err
	}
	c := checker{r: r, meta: m, used: make([]bool, m.pages)}
	if err := c.tree(m.root, nil, nil, 0); err != nil || m.freelist == noFreelist {
		return err
	}
	return c.freePages()
}

// CheckTree is Check for the pages of one open transaction, while others write. It ignores the freelist, and
// returns the pages that the tree does not use.
func CheckTree(r io.ReaderAt, pageSize, pages, root uint64) (unused []uint64, err error) {
	c := checker{r: r, meta: meta{pageSize: pageSize, pages: pages}, used: make([]bool, pages)}
	if err := c.tree(root, nil, nil, 0); err != nil {
		return nil, err
	}
	return c.claimed(false), nil
}

// Fingerprint returns a checksum of what bbolt reads when it opens a file that has a freelist: that list and the
// header. It returns ErrStructure for a file without one.
func Fingerprint(r io.ReaderAt, size int64) (uint64, error) {
	m, err := completeMeta(r, size)
	if err != nil {
		return 0, err
	}
	c := checker{r: r, meta: m, used: make([]bool, m.pages)}
	freelist, err := c.read(m.freelist, 0)
	if err != nil {
		return 0, err
	}
	sum := fnv.New64a()
	sum.Write(fmt.Appendf(nil, "{%d %d %d %d %d}", m.pageSize, m.root, m.freelist, m.pages, m.txid))
	sum.Write(freelist)
	return sum.Sum64(), nil
}

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrStructure, fmt.Sprintf(format, args...))
}

func u16(b []byte) uint64 { return uint64(binary.NativeEndian.Uint16(b)) }
func u32(b []byte) uint64 { return uint64(binary.NativeEndian.Uint32(b)) }
func u64(b []byte) uint64 { return binary.NativeEndian.Uint64(b) }

// completeMeta is newestMeta for a file that must have all of its pages.
func completeMeta(r io.ReaderAt, size int64) (meta, error) {
	m, err := newestMeta(r)
	if err == nil && m.pages > uint64(size)/m.pageSize {
		err = invalid("it is truncated to %d of %d bytes", size, m.pages*m.pageSize)
	}
	return m, err
}

// newestMeta returns the meta page that bbolt uses: the valid one of the first two pages with the later transaction.
func newestMeta(r io.ReaderAt) (meta, error) {
	newest, err := readMeta(r, 0)
	for size := uint64(1 << 10); err == nil && size <= 1<<24; size *= 2 { // the first may not tell the page size
		if newest != nil && newest.pageSize != size {
			continue
		}
		var second *meta
		second, err = readMeta(r, size)
		if second != nil && second.pageSize == size && (newest == nil || second.txid > newest.txid) {
			newest = second
		}
	}
	if err != nil {
		return meta{}, err
	}
	if newest == nil {
		return meta{}, invalid("it has no valid header")
	}
	return *newest, nil
}

// readMeta returns nil if there is no valid meta page at offset.
func readMeta(r io.ReaderAt, offset uint64) (*meta, error) {
	b := make([]byte, metaSize)
	if _, err := r.ReadAt(b, int64(offset+pageHeader)); errors.Is(err, io.EOF) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	sum := fnv.New64a()
	sum.Write(b[:56])
	m := &meta{pageSize: u32(b[8:]), root: u64(b[16:]), freelist: u64(b[32:]), pages: u64(b[40:]), txid: u64(b[48:])}
	if u32(b) != magic || u32(b[4:]) != version || u64(b[56:]) != sum.Sum64() || m.pageSize < 1<<10 {
		return nil, nil
	}
	copy(m.raw[:], b)
	return m, nil
}

type checker struct {
	meta
	r       io.ReaderAt
	used    []bool           // by page
	buffers [maxDepth][]byte // by depth
}

// claim marks a page as used. It fails if the page is outside the file or used already.
func (c *checker) claim(id uint64) error {
	if id < 2 || id >= c.pages || c.used[id] {
		return invalid("bad reference to page %d", id)
	}
	c.used[id] = true
	return nil
}

// claimed returns the pages that have been claimed, or those that have not.
func (c *checker) claimed(want bool) (ids []uint64) {
	for id := uint64(2); id < c.pages; id++ {
		if c.used[id] == want {
			ids = append(ids, id)
		}
	}
	return ids
}

// read claims a page with its overflow pages. The result is valid until the next read at the same depth.
func (c *checker) read(id uint64, depth int) ([]byte, error) {
	if err := c.claim(id); err != nil {
		return nil, err
	}
	page, err := c.readPages(id, 1, depth)
	if err != nil {
		return nil, err
	}
	if u64(page) != id {
		return nil, invalid("page %d has a bad header", id)
	}
	overflow := u32(page[12:])
	if overflow == 0 {
		return page, nil
	}
	for i := range overflow {
		if err := c.claim(id + 1 + i); err != nil {
			return nil, err
		}
	}
	return c.readPages(id, 1+overflow, depth)
}

func (c *checker) readPages(id, n uint64, depth int) ([]byte, error) {
	size := n * c.pageSize
	if uint64(len(c.buffers[depth])) < size {
		c.buffers[depth] = make([]byte, size)
	}
	b := c.buffers[depth][:size:size]
	_, err := c.r.ReadAt(b, int64(id*c.pageSize))
	return b, err
}

// tree checks a page and everything below it. Its keys must be at least low and, unless high is nil, less than high.
func (c *checker) tree(id uint64, low, high []byte, depth int) error {
	if depth >= maxDepth {
		return invalid("page %d is nested too deeply", id)
	}
	page, err := c.read(id, depth)
	if err != nil {
		return err
	}
	return c.node(id, page, low, high, depth)
}

// node checks a branch or leaf that is stored in page id.
func (c *checker) node(id uint64, page, low, high []byte, depth int) error {
	kind, count := u16(page[8:]), u16(page[10:])
	if kind != leafPage && (kind != branchPage || count == 0) || pageHeader+count*elementSize > uint64(len(page)) {
		return invalid("page %d has a bad header", id)
	}
	for i := range count {
		key, value, ok := element(page, i)
		next := high
		if ok && i+1 < count {
			next, _, ok = element(page, i+1)
		}
		if !ok || bytes.Compare(key, low) < 0 || next != nil && bytes.Compare(key, next) >= 0 {
			return invalid("page %d has a bad key", id)
		}
		var err error
		if header := page[pageHeader+i*elementSize:]; kind == branchPage {
			err = c.tree(u64(header[8:]), key, next, depth+1)
		} else if u32(header)&bucketValue != 0 {
			err = c.bucket(id, value, depth+1)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// element returns a page's key and, for a leaf, its value. A branch element is position (4), key size (4), child (8);
// a leaf element is flags (4), position (4), key size (4), value size (4). Positions count from the element.
func element(page []byte, i uint64) (key, value []byte, ok bool) {
	rest := page[pageHeader+i*elementSize:]
	at, keySize, valueSize := u32(rest), u32(rest[4:]), uint64(0)
	if u16(page[8:]) == leafPage {
		at, keySize, valueSize = u32(rest[4:]), u32(rest[8:]), u32(rest[12:])
	}
	if keySize == 0 || at+keySize+valueSize > uint64(len(rest)) {
		return nil, nil, false
	}
	return rest[at:][:keySize], rest[at+keySize:][:valueSize], true
}

// bucket checks a nested bucket whose header is stored in page id.
func (c *checker) bucket(id uint64, value []byte, depth int) error {
	switch {
	case len(value) >= bucketHeader && u64(value) != 0:
		return c.tree(u64(value), nil, nil, depth)
	case len(value) < bucketHeader+pageHeader || u16(value[bucketHeader+8:]) != leafPage || depth >= maxDepth:
		return invalid("page %d has a bad bucket", id)
	}
	return c.node(id, value[bucketHeader:], nil, nil, depth)
}

// freePages checks that the freelist names only unused pages.
func (c *checker) freePages() error {
	page, err := c.read(c.freelist, 0)
	if err != nil {
		return err
	}
	count, ids := u16(page[10:]), page[pageHeader:]
	if count == math.MaxUint16 { // the count does not fit in the header
		count, ids = u64(ids), ids[8:]
	}
	if u16(page[8:]) != freelistPage || count > uint64(len(ids))/8 {
		return invalid("page %d has a bad header", c.freelist)
	}
	for i := range count {
		if err := c.claim(u64(ids[8*i:])); err != nil {
			return err
		}
	}
	return nil
}
