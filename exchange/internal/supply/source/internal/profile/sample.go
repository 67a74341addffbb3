package profile

import "slices"

// A sample holds the smallest hashes of a set of subjects, in order (a bottom-k sketch). Two loads sample the same
// subjects, whatever the order of their rows.
type sample []uint32

func (s *sample) add(h uint32, size int) {
	if len(*s) < size || h < (*s)[size-1] {
		s.insert(h, size)
	}
}

func (s *sample) insert(h uint32, size int) {
	if slices.Contains(*s, h) { // faster than a binary search, whose branches cannot be predicted
		return
	}
	at, _ := slices.BinarySearch(*s, h)
	*s = slices.Insert(*s, at, h)
	*s = (*s)[:min(len(*s), size)]
}

func (s sample) shared(other sample) (n int) {
	for _, h := range s {
		if slices.Contains(other, h) {
			n++
		}
	}
	return n
}

// keptIn counts the hashes that a later sample of that size still has, and those of which it can tell.
func (s sample) keptIn(later sample, size int) (kept, of int) {
	if len(later) == size { // it says nothing about greater hashes
		known, _ := slices.BinarySearch(s, later[size-1])
		s = s[:known]
	}
	return s.shared(later), len(s)
}

// hash is FNV-1a with a final mix. References store its results, so it must not change.
func hash(s string) uint32 {
	h := uint64(14695981039346656037)
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return mix(h)
}

func mix(h uint64) uint32 { return uint32((h ^ h>>29) * 0x9e3779b97f4a7c15 >> 32) }

// frequent finds the values of more than a fifth of the rows in constant space (Misra-Gries).
type frequent [4]struct {
	value []byte
	votes int
	Group
}

func (f *frequent) add(value string, subject uint32) {
	free := -1
	for i := range f {
		if slot := &f[i]; string(slot.value) == value {
			slot.votes++
			slot.Rows++
			slot.Subjects.add(subject, minSubjects)
			return
		}
		if f[i].votes == 0 {
			free = i
		}
	}
	if free < 0 {
		for i := range f {
			f[i].votes--
		}
		return
	}
	slot := &f[free]
	slot.value = append(slot.value[:0], value...)
	slot.votes = 1
	slot.Rows = 1
	slot.Subjects = append(slot.Subjects[:0], subject)
}
