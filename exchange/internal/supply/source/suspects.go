package source

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"xinqiao/exchange/internal/core/normalize"
)

// maxSuspects bounds a list of suspects. A single lookup is compared with the whole list.
const maxSuspects = 100_000

type suspect struct {
	ID   normalize.ID
	Line int
}

// suspects holds the first row with each irregular identifier. A list that has overflowed could be about anybody.
type suspects struct {
	List     []suspect
	Overflow int // the first line that did not fit

	index *normalize.IDIndex // of List; see indexed

	seed maphash.Seed
	seen map[uint64]int32 // positions in List by the hash of the identifier; only while the index is built
}

func (s *suspects) add(found ...suspect) {
	if s.seen == nil {
		s.seed, s.seen = maphash.MakeSeed(), map[uint64]int32{}
	}
	for _, next := range found {
		hash := maphash.Comparable(s.seed, next.ID)
		switch i, seen := s.seen[hash]; {
		case seen && s.List[i].ID == next.ID:
		case len(s.List) < maxSuspects:
			next.ID.Key = strings.Clone(next.ID.Key) // a substring would keep the surrounding text alive
			s.seen[hash], s.List = int32(len(s.List)), append(s.List, next)
		case s.Overflow == 0:
			s.Overflow = next.Line
		}
	}
}

func (s *suspects) addAll(other suspects) {
	if s.add(other.List...); s.Overflow == 0 {
		s.Overflow = other.Overflow
	}
}

// check returns ErrQuarantined if a row could belong to the subject with these keys.
func (s *suspects) check(keys []string) error {
	if i := s.find(keys); i >= 0 {
		return fmt.Errorf("line %d: %w", s.List[i].Line, ErrQuarantined)
	}
	if s.Overflow > 0 {
		return fmt.Errorf("line %d: more than %d irregular identifiers: %w", s.Overflow, maxSuspects, ErrQuarantined)
	}
	return nil
}

func (s *suspects) find(keys []string) int {
	if s.index != nil {
		return s.index.Find(keys)
	}
	return slices.IndexFunc(s.List, func(row suspect) bool { return row.ID.CouldBe(keys) })
}

// indexed returns a read-only copy for checking many citizens.
func (s *suspects) indexed() *suspects {
	index := &normalize.IDIndex{}
	for _, row := range s.List {
		index.Add(row.ID)
	}
	return &suspects{List: s.List, Overflow: s.Overflow, index: index}
}
