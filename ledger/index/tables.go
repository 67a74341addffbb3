package index

import (
	"encoding/binary"
	"slices"

	"xinqiao/crypto/gm"
)

// A TablePart is a part of a department's index of the identifiers in a delivered table.
type TablePart struct {
	Salt   [16]byte `cbor:"1,keyasint"`
	Hashes []byte   `cbor:"2,keyasint,omitempty"` // of TableHash, 8 bytes each, big-endian
	// Partial marks an index that covers only the table's person column.
	Partial bool `cbor:"3,keyasint,omitempty"`
}

// TableHash returns what a table's index has of an identifier.
func TableHash(e gm.Engine, salt [16]byte, id string) uint64 {
	sum := e.Sum(salt[:], []byte(id))
	return binary.BigEndian.Uint64(sum[:])
}

// Has reports whether the part has one of the identifiers.
func (p TablePart) Has(e gm.Engine, identifiers ...string) bool {
	for _, id := range identifiers {
		want := TableHash(e, p.Salt, id)
		for rest := p.Hashes; len(rest) >= 8; rest = rest[8:] {
			if binary.BigEndian.Uint64(rest) == want {
				return true
			}
		}
	}
	return false
}

// A Finder searches an Index for a subject who may also be in delivered tables. A delivery's row has only its area.
type Finder struct {
	index  *Index
	tables []uint64 // ascending
}

// WithTables returns a Finder for which the rows at the ledger indices match a query's Subject as well.
func (x *Index) WithTables(indices []uint64) Finder {
	return Finder{x, slices.Sorted(slices.Values(indices))}
}

// tablesIn returns the subject's deliveries in a segment.
func (m *matcher) tablesIn(number uint64) []uint64 {
	first, _ := slices.BinarySearch(m.tables, number*m.x.width)
	end, _ := slices.BinarySearch(m.tables, (number+1)*m.x.width)
	return m.tables[first:end]
}

// widened reports whether a delivery in the segment can satisfy a term. The subject's term is the first.
func (s *scan) widened(term int) bool { return term == 0 && len(s.tables) > 0 }

// delivers reports whether the row at a position is one of the subject's deliveries, and still has its detail.
func (s *scan) delivers(at int) bool {
	_, found := slices.BinarySearch(s.tables, s.index(at))
	return found && s.private.isOpen(at)
}
