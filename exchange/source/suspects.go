package source

import (
	"fmt"
	"hash/maphash"
	"strings"

	"xinqiao/exchange/normalize"
)

// maxSuspects bounds a list of suspects. Every request is compared with the whole list.
const maxSuspects = 100_000

type suspect struct {
	id   normalize.ID
	line int
}

// suspects holds the first row with each irregular identifier. A list that has overflowed could be about anybody.
type suspects struct {
	list     []suspect
	overflow int // the first line that did not fit

	seed maphash.Seed
	seen map[uint64]int32 // positions in list by the hash of the identifier; only while the index is built
}

func (s *suspects) add(found ...suspect) {
	if s.seen == nil {
		s.seed, s.seen = maphash.MakeSeed(), map[uint64]int32{}
	}
	for _, next := range found {
		hash := maphash.Comparable(s.seed, next.id)
		switch i, seen := s.seen[hash]; {
		case seen && s.list[i].id == next.id:
		case len(s.list) < maxSuspects:
			next.id.Key = strings.Clone(next.id.Key) // a substring would keep the surrounding text alive
			s.seen[hash], s.list = int32(len(s.list)), append(s.list, next)
		case s.overflow == 0:
			s.overflow = next.line
		}
	}
}

func (s *suspects) addAll(other suspects) {
	if s.add(other.list...); s.overflow == 0 {
		s.overflow = other.overflow
	}
}

// check returns ErrQuarantined if a row could belong to the subject with these keys.
func (s *suspects) check(keys []string) error {
	for i := range s.list {
		if s.list[i].id.CouldBe(keys) {
			return fmt.Errorf("line %d: %w", s.list[i].line, ErrQuarantined)
		}
	}
	if s.overflow > 0 {
		return fmt.Errorf("line %d: more than %d irregular identifiers: %w", s.overflow, maxSuspects, ErrQuarantined)
	}
	return nil
}
