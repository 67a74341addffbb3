package index

import (
	"encoding/binary"
	"maps"
	"os"
	"slices"
)

// The tallies of a segment follow its parts, where older files have only padding. So the length and the content are
// sealed apart from the header, and a file without them is not damaged.
const (
	partTalliesLength = partCount + 1 + iota // the header has the label partCount
	partTallies
)

// tallies count a segment's open rows by group and item, and by group and operator. They spare a count of whole
// segments the details, which are many times larger.
type tallies struct {
	words  *details // has no rows
	counts []wordTally
}

type wordTally struct{ group, word, rows uint16 }

// countedWords returns the item, operator and supervisor of a row. A supervisor who is also the operator counts once.
func countedWords(row *[columns]uint16) [3]uint16 {
	if row[colSupervisor] == row[colOperator] {
		return [3]uint16{row[colItem], row[colOperator]}
	}
	return [3]uint16{row[colItem], row[colOperator], row[colSupervisor]}
}

func talliesOf(r *rows, d *details) *tallies {
	counts := map[uint32]uint16{}
	for at := range min(len(r.groups), len(d.cells)) {
		for _, number := range countedWords(&d.cells[at]) {
			if number != 0 && d.isOpen(at) {
				counts[uint32(number)<<16|uint32(r.groups[at])]++
			}
		}
	}
	t := &tallies{words: &details{ends: []uint32{0}}}
	var text []byte
	var last uint16
	for _, key := range slices.Sorted(maps.Keys(counts)) {
		if number := uint16(key >> 16); number != last {
			text = append(text, d.word(number)...)
			t.words.ends = append(t.words.ends, uint32(len(text)))
			last = number
		}
		t.counts = append(t.counts, wordTally{uint16(key), uint16(len(t.words.ends) - 1), counts[key]})
	}
	t.words.text = string(text)
	return t
}

func (t *tallies) bytes() int { return t.words.bytes() + 6*len(t.counts) }

func (t *tallies) encode(e *encoder) {
	t.words.encode(e)
	e.count(len(t.counts))
	for _, c := range t.counts {
		e.small(c.group, c.word, c.rows)
	}
}

func (t *tallies) decode(d *decoder) {
	t.words = new(details)
	t.words.decode(d)
	t.counts = make([]wordTally, d.count())
	for i := range t.counts {
		t.counts[i] = wordTally{d.small(), d.below(len(t.words.ends)), d.small()}
	}
}

// sealTallies returns what follows the parts in one writing of a segment's file.
func (f *files) sealTallies(number uint64, writing []byte, t *tallies) []byte {
	var e encoder
	t.encode(&e)
	length := binary.BigEndian.AppendUint32(nil, uint32(len(e)))
	sealed := f.seal(nil, length, label(number, writing, partTalliesLength))
	return f.seal(sealed, e, label(number, writing, partTallies))
}

// readTallies returns nil if the file has none that can be read.
func (f *files) readTallies(number uint64) *tallies {
	file, err := os.Open(f.path(number))
	if err != nil {
		return nil
	}
	defer file.Close()
	header, err := f.unseal(file, 0, headerSize, label(number, nil, partCount))
	if err != nil {
		return nil
	}
	writing := header[:nonceSize]
	offset := offsetOf(header, partCount)
	length, err := f.unseal(file, offset, sealedMore+4, label(number, writing, partTalliesLength))
	if err != nil {
		return nil
	}
	size := sealedMore + int(binary.BigEndian.Uint32(length))
	plain, err := f.unseal(file, offset+sealedMore+4, size, label(number, writing, partTallies))
	if err != nil {
		return nil
	}
	p, _ := decodePart(partTallies, plain)
	t, _ := p.(*tallies)
	return t
}

// tallies returns those of a segment that is not in memory. If its file has none, they are computed from its details.
func (v *view) tallies() *tallies {
	key := partKey{v.number, partTallies}
	cache := &v.x.files.caches[v.use]
	if t, ok := cache.get(key).(*tallies); ok {
		return t
	}
	t := v.x.files.readTallies(v.number)
	if t == nil {
		t = talliesOf(v.rows(), v.details())
	}
	if v.err == nil {
		cache.put(key, t)
	}
	return t
}
