package boltfile

import (
	"encoding/binary"
	"hash/fnv"
	"io"
	"math"
	"slices"
)

// File is a database file in which no transaction is open.
type File interface {
	io.ReaderAt
	io.WriterAt
	Sync() error
	Truncate(size int64) error
}

// ResetFreelist gives a file a freelist that has only n new pages at its end, so that bbolt opens it without a scan. It
// returns the previous number of pages. The unused ones among them stay out of use until ExtendFreelist.
func ResetFreelist(f File, size int64, n int) (pages uint64, err error) {
	m, err := completeMeta(f, size)
	if err != nil {
		return 0, err
	}
	spare := make([]uint64, n)
	end := m.pages + m.listPages(n)
	for i := range spare {
		spare[i], end = end, end+1
	}
	if err := f.Truncate(max(size, int64(end*m.pageSize))); err != nil {
		return 0, err
	}
	return m.pages, commitFreelist(f, m, spare, m.pages, end)
}

// ExtendFreelist adds unused pages to the stored freelist. It drops the free pages at the end of the database, so that
// the spare pages of repeated crashes do not add up.
func ExtendFreelist(f File, unused []uint64) error {
	m, err := newestMeta(f)
	if err != nil {
		return err
	}
	c := checker{r: f, meta: m, used: make([]bool, m.pages)}
	if err := c.freePages(); err != nil {
		return err
	}
	for _, id := range unused {
		if err := c.claim(id); err != nil {
			return err
		}
	}
	free, end := c.claimed(true), m.pages
	listEnd := m.freelist + 1 + u32(c.buffers[0][12:]) // the old list is in force until the commit
	for end > listEnd && c.used[end-1] {
		free, end = free[:len(free)-1], end-1
	}
	return commitFreelist(f, m, free, end, end+m.listPages(len(free)))
}

func (m meta) listPages(ids int) uint64 { return uint64(pageHeader+8+8*ids)/m.pageSize + 1 }

// commitFreelist commits the transaction after m as bbolt would: it syncs the list at page at, and then replaces the
// older meta page. pages is the new size of the database.
func commitFreelist(f File, m meta, free []uint64, at, pages uint64) error {
	order, n := binary.NativeEndian, m.listPages(len(free))
	list := appendHeader(make([]byte, 0, n*m.pageSize), at, freelistPage, math.MaxUint16, uint32(n-1))
	for _, v := range slices.Concat([]uint64{uint64(len(free))}, free) {
		list = order.AppendUint64(list, v)
	}
	if err := writeSynced(f, list[:cap(list)], at*m.pageSize); err != nil {
		return err
	}
	order.PutUint64(m.raw[32:], at)
	order.PutUint64(m.raw[40:], pages)
	order.PutUint64(m.raw[48:], m.txid+1)
	sum := fnv.New64a()
	sum.Write(m.raw[:56])
	order.PutUint64(m.raw[56:], sum.Sum64())
	id := (m.txid + 1) % 2
	return writeSynced(f, append(appendHeader(nil, id, metaPage, 0, 0), m.raw[:]...), id*m.pageSize)
}

func appendHeader(b []byte, id uint64, flags, count uint16, overflow uint32) []byte {
	order := binary.NativeEndian
	return order.AppendUint32(order.AppendUint16(order.AppendUint16(order.AppendUint64(b, id), flags), count), overflow)
}

func writeSynced(f File, b []byte, offset uint64) error {
	if _, err := f.WriteAt(b, int64(offset)); err != nil {
		return err
	}
	return f.Sync()
}
