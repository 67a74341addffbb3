//go:build long

package ledger

import (
	"bytes"
	"encoding/binary"
	"maps"
	"slices"

	"pgregory.net/rapid"

	"xinqiao/exchange"
)

// inMemory returns a state with what its disk holds.
func inMemory(t rapid.TB, s *State) *State {
	all := newState(s.engine, s.origin, s.root)
	all.time, all.witnessed, all.size, all.rooms, all.authors, all.broken = s.time, s.witnessed, s.size, s.rooms, s.authors, s.failure()
	all.earlierStatus = s.earlierStatus
	for typ := range factNames {
		s.eachFact(typ, all.facts.put)
	}
	read := func(table Table, take func(key, value []byte)) {
		err := s.disk.Records(table, func(key, value []byte) error { take(key, value); return nil })
		if err != nil {
			t.Fatal(err)
		}
	}
	read(TableID, func(key, value []byte) {
		author, id, _ := bytes.Cut(key, []byte{0})
		p, err := decodePlaced(value)
		if err != nil {
			t.Fatal(err)
		}
		all.ids[authorID{exchange.Dept(author), ID(id)}] = p
	})
	read(TableErased, func(key, value []byte) {
		author, id, _ := bytes.Cut(key, []byte{0})
		all.erased[authorID{exchange.Dept(author), ID(id)}] = binary.BigEndian.Uint64(value)
	})
	read(TableBack, func(key, value []byte) {
		holder, rest, _ := bytes.Cut(key, []byte{0})
		epoch, tag, _ := bytes.Cut(rest, []byte{0})
		all.back[tagKey{exchange.Dept(holder), string(epoch), Tag(tag)}] = binary.BigEndian.Uint64(value)
	})
	maps.Copy(all.ids, s.ids)
	maps.Copy(all.back, s.back)
	maps.Copy(all.erased, s.erased)
	return all
}

// replaced lists the commitments that have stood under an authority's key, newest first.
func (m *model) replaced(key string) (all []byte) {
	for _, h := range m.history {
		if f := h.entry.Fact; f != nil && h.result == Committed && f.Type == FactAuthority && f.Key == key && f.Action == Set {
			all = slices.Concat(f.Commitment[:], all)
		}
	}
	return all
}

// drawNarrower draws what would take an authority's place, mostly with the right to.
func (m *machine) drawNarrower(t *rapid.T, old *FactChange, version uint64) FactChange {
	c := FactChange{Type: old.Type, Key: old.Key, Action: Set, Provider: old.Provider, Grantee: old.Grantee, NotBefore: old.NotBefore, Replaces: version}
	if c.Content = m.model.replaced(c.Key); len(c.Content) > maxWider { // no entry has room for more
		c.Content = nil
	}
	c.Commitment[0] = rapid.Byte().Draw(t, "commitment")
	c.MaxReads = rapid.Uint32Range(0, max(2, old.MaxReads)).Draw(t, "reads")
	c.NotAfter = max(0, old.NotAfter-rapid.Int64Range(-1, 3).Draw(t, "earlier"))
	if c.NotAfter <= c.NotBefore {
		c.NotAfter = 0
	}
	return c
}
