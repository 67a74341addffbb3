package ledger

import (
	"encoding/binary"
	"fmt"
)

// counters are the records of TableCounter that FeatureLiveLimits adds: counts, and lists of facts. Like all stored
// state they follow from the leaves alone. Memory holds only those that the disk does not have yet.
type counters struct {
	unflushed map[string]counterValue
	changed   []Record // by the leaf that is being taken
}

type counterValue struct {
	value []byte
	size  uint64 // of the ledger, with the leaf that set the value
}

// counter returns the number and the text under a key. Callers that act on a zero check failure.
func (s *State) counter(key string) (n uint64, text string) {
	value := s.counters.unflushed[key].value
	var err error
	if value == nil {
		value, err = s.stored(Record{Table: TableCounter, Key: []byte(key)})
	}
	if value != nil && len(value) < 8 {
		err = fmt.Errorf("%w: stored counter of %d bytes", ErrFormat, len(value))
	}
	if err != nil {
		s.cache.fail(err)
	}
	if len(value) < 8 {
		return 0, ""
	}
	return binary.BigEndian.Uint64(value), string(value[8:])
}

func (s *State) count(key string) uint64 {
	n, _ := s.counter(key)
	return n
}

func (s *State) setCounter(key string, n uint64, text string) {
	value := append(be64(n), text...)
	s.counters.unflushed[key] = counterValue{value, s.size}
	s.counters.changed = append(s.counters.changed, Record{TableCounter, []byte(key), value})
}

// increment adds one to a count, and returns the count before.
func (s *State) increment(key string) uint64 {
	n := s.count(key)
	s.setCounter(key, n+1, "")
	return n
}

// forget drops the values that a flushed leaf has set, unless a later leaf has changed them.
func (c *counters) forget(n newLeaf) {
	for _, r := range n.counters {
		if c.unflushed[string(r.Key)].size == n.index+1 {
			delete(c.unflushed, string(r.Key))
		}
	}
}

// A factList is the key of a list's length. Each element has a version and the key of its fact.
type factList string

func (l factList) element(i uint64) string { return string(l) + "#" + string(be64(i)) }

// listed returns an element of a list, and the current version of its fact.
func (s *State) listed(l factList, i uint64, t FactType) (version uint64, f *Fact) {
	version, key := s.counter(l.element(i))
	f = s.fact(t, key)
	if f == nil {
		s.cache.fail(fmt.Errorf("%w: element %d of %s is no stored fact", ErrFormat, i, l))
	}
	return version, f
}
