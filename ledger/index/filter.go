package index

// A filter is a Bloom filter over the words of a segment. With 16 bits a word, about 1 in 1,000 absent words passes.
type filter []byte

const filterProbes = 6

func filterOf(d *details) filter {
	var words []word
	for n := 1; n < len(d.ends); n++ {
		if w := d.word(uint16(n)); w.kind() == wordRest {
			words = append(words, w.inner()...)
		} else {
			words = append(words, w)
		}
	}
	f := make(filter, 2*len(words))
	for _, w := range words {
		for _, bit := range f.bits(w) {
			f[bit/8] |= 1 << (bit % 8)
		}
	}
	return f
}

func (f filter) mayHave(w word) bool {
	if len(f) == 0 || w == "" {
		return false
	}
	for _, bit := range f.bits(w) {
		if f[bit/8]&(1<<(bit%8)) == 0 {
			return false
		}
	}
	return true
}

// bits hashes with FNV-1a. It needs no key: the filter is stored encrypted, and a collision only costs a read.
func (f filter) bits(w word) (bits [filterProbes]uint64) {
	h := uint64(14695981039346656037)
	for i := range len(w) {
		h = (h ^ uint64(w[i])) * 1099511628211
	}
	for i := range bits {
		h = (h ^ h>>32) * 0x9e3779b97f4a7c15
		bits[i] = h >> 32 * uint64(8*len(f)) >> 32
	}
	return bits
}
