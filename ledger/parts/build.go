package parts

import (
	"bytes"
	"compress/gzip"
	"hash/crc32"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
)

// Sizes of a part's data, in bytes. Signers rebuild a tree of records to compare its root, so the first two are fixed.
const (
	maxLeaf  = 2 << 10  // records with different keys
	maxGroup = 16 << 10 // records with the same key, unless one alone is larger

	minChunk  = 16 << 10 // text, before it is compressed
	meanChunk = 24 << 10
	maxChunk  = 40 << 10
)

// A Tree is a document in parts.
type Tree struct {
	Root gm.Digest
	// Parts are encoded, and each comes after its children.
	Parts [][]byte
}

// A Record is data that can be found by its key. The data must delimit itself, as a part has that of several records.
type Record struct {
	Key  gm.Digest
	Data []byte
}

// OfRecords returns the tree of records. Those with the same key keep their order.
func OfRecords(e gm.Engine, records []Record) Tree {
	records = slices.Clone(records)
	slices.SortStableFunc(records, func(a, b Record) int { return bytes.Compare(a.Key[:], b.Key[:]) })
	b := builder{engine: e, seen: map[gm.Digest]bool{}}
	root := b.records(records, 0)
	return Tree{Root: root, Parts: b.parts}
}

// OfText returns the tree of a text that is only ever read whole, and compresses it for that reason. The lines decide
// where it is cut, so that an edit changes only the part that it falls in.
func OfText(e gm.Engine, text []byte) Tree {
	b := builder{engine: e, seen: map[gm.Digest]bool{}}
	var root Part
	for len(text) > 0 {
		n := chunkLength(text)
		root.Sequence = append(root.Sequence, b.add(Part{Data: compress(text[:n])}))
		text = text[n:]
	}
	digest := b.add(root)
	return Tree{Root: digest, Parts: b.parts}
}

type builder struct {
	engine gm.Engine
	parts  [][]byte
	seen   map[gm.Digest]bool
}

func (b *builder) add(p Part) gm.Digest {
	encoded := canon.MustMarshal(p)
	digest := Digest(b.engine, encoded)
	if !b.seen[digest] {
		b.seen[digest] = true
		b.parts = append(b.parts, encoded)
	}
	return digest
}

// records adds the subtree of sorted records whose keys agree in the first depth digits.
func (b *builder) records(list []Record, depth int) gm.Digest {
	if len(list) == 0 || fitting(list, maxLeaf) == len(list) {
		return b.leaf(list)
	}
	if list[0].Key == list[len(list)-1].Key {
		return b.sequence(list)
	}
	p := Part{Branches: make([]gm.Digest, fanout)}
	for len(list) > 0 {
		branch := branchOf(list[0].Key, depth)
		n := 1
		for n < len(list) && branchOf(list[n].Key, depth) == branch {
			n++
		}
		p.Branches[branch] = b.records(list[:n], depth+1)
		list = list[n:]
	}
	return b.add(p)
}

func (b *builder) sequence(list []Record) gm.Digest {
	var p Part
	for len(list) > 0 {
		n := fitting(list, maxGroup)
		p.Sequence = append(p.Sequence, b.leaf(list[:n]))
		list = list[n:]
	}
	if len(p.Sequence) == 1 {
		return p.Sequence[0]
	}
	return b.add(p)
}

func (b *builder) leaf(list []Record) gm.Digest {
	var p Part
	for _, r := range list {
		p.Data = append(p.Data, r.Data...)
	}
	return b.add(p)
}

// fitting returns how many of the first records fit in so many bytes, but at least one.
func fitting(list []Record, room int) int {
	for i, r := range list {
		room -= len(r.Data)
		if room < 0 {
			return max(i, 1)
		}
	}
	return len(list)
}

// chunkLength returns where the first chunk of a text ends: after a line whose checksum is small for its length.
func chunkLength(text []byte) int {
	n := 0
	for line := range bytes.Lines(text) {
		n += len(line)
		if n >= maxChunk || n >= minChunk && crc32.ChecksumIEEE(line)%(meanChunk-minChunk) < uint32(len(line)) {
			break
		}
	}
	return min(n, maxChunk)
}

// compress returns one gzip member. Concatenated members are a gzip file.
func compress(chunk []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = w.Write(chunk) // a buffer does not fail
	_ = w.Close()
	return out.Bytes()
}
