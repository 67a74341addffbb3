package source

import (
	"encoding/hex"
	"hash"
	"hash/crc32"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// A partDigest computes the description of a file from its chunks.
type partDigest struct {
	engine gm.Engine
	media  string
	size   int64
	whole  hash.Hash
	crc    uint32
	hashes []byte // of the chunks, in order
}

func newPartDigest(e gm.Engine) *partDigest { return &partDigest{engine: e, whole: e.NewHash()} }

// add takes the next chunk.
func (d *partDigest) add(chunk []byte) {
	d.whole.Write(chunk)
	if d.size == 0 {
		d.media = typeOf(chunk)
	}
	d.size += int64(len(chunk))
	d.crc = crc32.Update(d.crc, crc32.IEEETable, chunk)
	sum := d.engine.Sum(chunk)
	d.hashes = append(d.hashes, sum[:]...)
}

// part describes the file that ends with the last added chunk.
func (d *partDigest) part() exchange.Part {
	list := d.engine.Sum(d.hashes)
	return exchange.Part{Hash: hex.EncodeToString(d.whole.Sum(nil)), Size: d.size, Type: d.media,
		Pieces: hex.EncodeToString(list[:]), CRC: d.crc}
}
