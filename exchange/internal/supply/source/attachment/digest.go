package attachment

import (
	"encoding/hex"
	"hash"
	"hash/crc32"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// A Digest computes the description of a file from its chunks.
type Digest struct {
	engine gm.Engine
	Media  string
	Size   int64
	whole  hash.Hash
	crc    uint32
	Hashes []byte // of the chunks, in order
}

// NewDigest returns the digest of an empty file.
func NewDigest(e gm.Engine) *Digest { return &Digest{engine: e, whole: e.NewHash()} }

// Add takes the next chunk.
func (d *Digest) Add(chunk []byte) {
	d.whole.Write(chunk)
	if d.Size == 0 {
		d.Media = TypeOf(chunk)
	}
	d.Size += int64(len(chunk))
	d.crc = crc32.Update(d.crc, crc32.IEEETable, chunk)
	sum := d.engine.Sum(chunk)
	d.Hashes = append(d.Hashes, sum[:]...)
}

// Part describes the file that ends with the last added chunk.
func (d *Digest) Part() exchange.Part {
	list := d.engine.Sum(d.Hashes)
	return exchange.Part{Hash: hex.EncodeToString(d.whole.Sum(nil)), Size: d.Size, Type: d.Media,
		Pieces: hex.EncodeToString(list[:]), CRC: d.crc}
}
