package ledger

import "errors"

// Applying a frame needs two records for each access: whether its id is taken, and the previous access with its tag. A
// read transaction costs more than a lookup, so a frame has one for each table.

// batchReader is a Storage that can read many records in one transaction.
type batchReader interface {
	RecordsOf(t Table, keys [][]byte) ([][]byte, error)
}

// storedAll returns the values on disk under the keys, nil where there is none. An error stays in broken.
func (s *State) storedAll(t Table, keys [][]byte) [][]byte {
	if disk, ok := s.disk.(batchReader); ok && len(keys) > 1 {
		values, err := disk.RecordsOf(t, keys)
		if err == nil {
			return values
		}
		s.broken = errors.Join(s.broken, err)
	}
	values := make([][]byte, len(keys))
	for i, key := range keys {
		var err error
		values[i], err = s.stored(Record{Table: t, Key: key})
		s.broken = errors.Join(s.broken, err)
	}
	return values
}

// newEntries returns the positions of a frame's entries whose ids are not on the ledger.
func (s *State) newEntries(f *parsedFrame) []int {
	keys := make([][]byte, len(f.entries))
	for pos := range f.entries {
		keys[pos] = authorID{f.Dept, f.entries[pos].ID}.key()
	}
	fresh := make([]int, 0, len(keys))
	for pos, stored := range s.storedAll(TableID, keys) {
		id := f.entries[pos].ID
		if _, recent := s.ids[authorID{f.Dept, id}]; !recent && (stored == nil || !s.known(f.Dept, id)) {
			fresh = append(fresh, pos)
		}
	}
	return fresh
}

// storedBackLinks returns, by position, the back-links that a frame's accesses have by the flushed leaves alone.
func (s *State) storedBackLinks(f *parsedFrame) []uint64 {
	var keys [][]byte
	var positions []int
	for pos := range f.entries {
		if a := f.entries[pos].Access; a != nil {
			keys = append(keys, tagKey{f.Dept, a.Epoch, a.HolderTag}.key())
			positions = append(positions, pos)
		}
	}
	links := make([]uint64, len(f.entries))
	for i, stored := range s.storedAll(TableBack, keys) {
		link, err := numberOf(TableBack, stored)
		s.broken = errors.Join(s.broken, err)
		links[positions[i]] = link
	}
	return links
}
