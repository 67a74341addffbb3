package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"sync"
)

// personal reports whether facts of the type accumulate: with each consent, case, part, suspension or block. A node
// reads those from disk, and keeps all other facts in memory.
func (t FactType) personal() bool {
	return t == FactAuthority || t == FactCase || t == FactConfirmation || t == FactPart || t == factStruck ||
		t == FactBlock
}

// onDisk reports whether facts of the type leave memory when they are flushed.
func (s *State) onDisk(t FactType) bool { return t.personal() || s.inLists(t) }

// recordReader is the part of Storage that holds the state.
type recordReader interface {
	Record(t Table, key []byte) ([]byte, error)
	Records(t Table, fn func(key, value []byte) error) error
}

// prefixReader is a Storage that can seek. Without it, opening a ledger reads the keys of all personal facts.
type prefixReader interface {
	RecordsWithPrefix(t Table, prefix []byte, fn func(key, value []byte) error) error
}

// eachStoredFact calls fn for the facts of a type that are on disk.
func eachStoredFact(disk recordReader, t FactType, fn func(*Fact)) error {
	return eachStoredRecord(disk, t, "", func(key, value []byte) error {
		f, err := decodeFact(key, value)
		if err == nil {
			fn(f)
		}
		return err
	})
}

// eachStoredRecord calls fn for the records of the facts of a type whose keys begin with keyPrefix.
func eachStoredRecord(disk recordReader, t FactType, keyPrefix string, fn func(key, value []byte) error) error {
	prefix := append([]byte{byte(t)}, keyPrefix...)
	if seeker, ok := disk.(prefixReader); ok {
		return seeker.RecordsWithPrefix(TableFact, prefix, fn)
	}
	return disk.Records(TableFact, func(key, value []byte) error {
		if !bytes.HasPrefix(key, prefix) {
			return nil
		}
		return fn(key, value)
	})
}

// cachedFacts is the size of each of a factCache's two generations. A fact takes about 350 bytes.
const cachedFacts = 1024

// A factCache holds recently used personal facts as they are on disk. It has its own lock, because readers fill it
// while they share Ledger.mu.
type factCache struct {
	mu            sync.Mutex
	recent, older map[factKey]*Fact
	err           error // the first failed read; the ledger halts on it
}

type factKey struct {
	of  FactType
	key string
}

func (c *factCache) get(k factKey) *Fact {
	c.mu.Lock()
	defer c.mu.Unlock()
	if f := c.recent[k]; f != nil {
		return f
	}
	return c.older[k]
}

func (c *factCache) put(f *Fact) {
	if f.Type == FactPart { // it may be large, and its readers keep what they have parsed
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.recent == nil || len(c.recent) >= cachedFacts {
		c.recent, c.older = map[factKey]*Fact{}, c.recent
	}
	c.recent[factKey{f.Type, f.Key}] = f
}

func (c *factCache) fail(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err == nil {
		c.err = err
	}
}

// failure returns why the state could not be read or understood. A fact that was reported missing may then exist.
func (s *State) failure() error {
	if s.tooOld != nil { // it explains whatever else has failed
		return s.tooOld
	}
	s.cache.mu.Lock()
	defer s.cache.mu.Unlock()
	if err := errors.Join(s.broken, s.cache.err); err != nil {
		return fmt.Errorf("read the stored state: %w", err)
	}
	return nil
}

// fact returns the current version of a fact, or nil. Callers that act on nil check failure.
func (s *State) fact(t FactType, key string) *Fact {
	if f := s.facts.get(t, key); f != nil || !s.onDisk(t) || s.disk == nil {
		return f
	}
	if t == FactGrant && s.grants.byKey[key] != nil {
		return s.grants.byKey[key]
	}
	if f := s.cache.get(factKey{t, key}); f != nil {
		return f
	}
	r := Record{Table: TableFact, Key: append([]byte{byte(t)}, key...)}
	value, err := s.stored(r)
	if value == nil && err == nil {
		return nil
	}
	var f *Fact
	if err == nil {
		f, err = decodeFact(r.Key, value)
	}
	if err != nil {
		s.cache.fail(err)
		return nil
	}
	s.cache.put(f)
	return f
}

// eachFact calls fn for the current version of every fact of a type, in no particular order. For a type that is on
// disk it reads all of them.
func (s *State) eachFact(t FactType, fn func(*Fact)) {
	for _, f := range s.facts[t] {
		fn(f)
	}
	if !s.onDisk(t) || s.disk == nil {
		return
	}
	err := eachStoredFact(s.disk, t, func(f *Fact) {
		if s.facts.get(t, f.Key) == nil {
			fn(f)
		}
	})
	if err != nil {
		s.cache.fail(err)
	}
}

// evict moves a flushed fact of a type that is on disk into the cache, unless a newer version waits to be flushed.
func (s *State) evict(f *Fact) {
	if f != nil && s.onDisk(f.Type) && s.facts.get(f.Type, f.Key) == f {
		delete(s.facts[f.Type], f.Key)
		s.cache.put(f)
	}
}
