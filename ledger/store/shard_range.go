package store

import "io"

// rangeBlock is how much of a shard's records, or of their index, one read of a range fetches.
const rangeBlock = 64 << 10

// buffered returns the shard for one goroutine that reads consecutive records.
func (s *shard) buffered() *shard {
	own := *s
	own.file = &rangeReader{file: s.file, indexAt: int64(s.size - s.records()*shardEntry)}
	return &own
}

// A rangeReader reads ahead in a shard's records and in their index.
type rangeReader struct {
	file           io.ReaderAt
	indexAt        int64
	records, index fileBlock
}

type fileBlock struct {
	offset int64
	data   []byte
}

func (b *fileBlock) has(offset int64, n int) bool {
	return offset >= b.offset && offset-b.offset+int64(n) <= int64(len(b.data))
}

// ReadAt implements io.ReaderAt.
func (r *rangeReader) ReadAt(p []byte, offset int64) (int, error) {
	b := &r.records
	if offset >= r.indexAt {
		b = &r.index
	}
	if b.data == nil {
		b.data = make([]byte, 0, rangeBlock)
	}
	if !b.has(offset, len(p)) {
		n, _ := r.file.ReadAt(b.data[:rangeBlock], offset) // the read below reports an error that concerns p
		if b.offset, b.data = offset, b.data[:n]; n < len(p) {
			return r.file.ReadAt(p, offset)
		}
	}
	return copy(p, b.data[offset-b.offset:]), nil
}
