package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// factRecord is a Fact as it is stored.
type factRecord struct {
	Fact Fact  `cbor:"1,keyasint"`
	Time int64 `cbor:"2,keyasint"` // Fact.Time, Unix ms
}

func recordOfFact(f *Fact) Record {
	return Record{TableFact, keyOfFact(f), canon.MustMarshal(factRecord{*f, f.Time.UnixMilli()})}
}

func keyOfFact(f *Fact) []byte { return append([]byte{byte(f.Type)}, f.Key...) }

func decodeFact(key, value []byte) (*Fact, error) {
	var r factRecord
	if err := canon.Unmarshal(value, &r); err != nil {
		return nil, fmt.Errorf("%w: stored fact: %w", ErrFormat, err)
	}
	f := r.Fact
	f.Time = time.UnixMilli(r.Time).UTC()
	if string(key) != string(keyOfFact(&f)) {
		return nil, fmt.Errorf("%w: a stored fact has the wrong key", ErrFormat)
	}
	return &f, nil
}

func recordOfAuthor(dept exchange.Dept, a authorState) Record {
	return Record{TableAuthor, []byte(dept), append(be64(a.Seq), a.Last[:]...)}
}

func decodeAuthor(value []byte) (authorState, error) {
	seq, last, err := numbered(value)
	return authorState{seq, last}, err
}

func (k authorID) key() []byte { return slices.Concat([]byte(k.author), []byte{0}, k.id[:]) }

func (k authorID) record(p placed) Record {
	return Record{TableID, k.key(), slices.Concat(be64(p.index), p.hash[:], []byte(p.requester))}
}

func (k tagKey) key() []byte {
	return slices.Concat([]byte(k.holder), []byte{0}, []byte(k.epoch), []byte{0}, k.tag[:])
}

func (k tagKey) record(last uint64) Record { return Record{TableBack, k.key(), be64(last)} }

func (k authorID) erased(by uint64) Record {
	return Record{TableErased, k.key(), be64(by)}
}

// decodePlaced reads the value of a record of TableID.
func decodePlaced(b []byte) (p placed, err error) {
	const fixed = 8 + gm.HashSize
	p.index, p.hash, err = numbered(b[:min(len(b), fixed)])
	if err == nil {
		p.requester = exchange.Dept(b[fixed:])
	}
	return p, err
}

// numbered reads a value of a number and a hash.
func numbered(b []byte) (n uint64, hash gm.Digest, err error) {
	if len(b) != 8+gm.HashSize {
		return 0, hash, fmt.Errorf("%w: stored state: a value of %d bytes", ErrFormat, len(b))
	}
	return binary.BigEndian.Uint64(b), gm.Digest(b[8:]), nil
}

func be64(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

// loadState reads back the state at a position: chains, counters and the departments' facts into memory, personal
// facts and the places of entries when they are asked for.
func loadState(cfg Config, at Position) (s *State, err error) {
	disk := cfg.Storage
	s = newState(cfg.Engine, cfg.Origin, cfg.AuthorityCert)
	s.disk, s.size, s.time, s.witnessed = disk, at.Leaves, at.Time, at.Witnessed
	if err := eachStoredFact(disk, FactFeature, func(f *Fact) { s.put(f) }); err != nil { // they decide what is on disk
		return nil, err
	}
	if s.tooOld != nil { // the other records may have a newer format
		return nil, s.tooOld
	}
	for t := range factNames {
		if s.onDisk(t) || t == FactFeature {
			continue
		}
		if err := eachStoredFact(disk, t, func(f *Fact) { s.put(f) }); err != nil {
			return nil, err
		}
	}
	if err := s.loadGrants(); err != nil {
		return nil, err
	}
	if s.rooms.daily, err = storedDaily(disk, at.Leaves); err == nil && s.rooms.daily == nil {
		s.rooms.daily, err = recountDaily(disk, cfg.Log)
	}
	if err != nil {
		return nil, err
	}
	return s, disk.Records(TableAuthor, func(key, value []byte) error {
		a, err := decodeAuthor(value)
		s.authors[exchange.Dept(key)] = a
		return err
	})
}

// placed returns where an entry stands.
func (s *State) placed(author exchange.Dept, id ID) (p placed, ok bool, err error) {
	key := authorID{author, id}
	if p, ok = s.ids[key]; ok {
		return p, true, nil
	}
	b, err := s.stored(Record{Table: TableID, Key: key.key()})
	if b == nil || err != nil {
		return placed{}, false, err
	}
	p, err = decodePlaced(b)
	return p, err == nil, err
}

// last returns 1 + the index of the last access with a tag, or 0.
func (s *State) last(key tagKey) (uint64, error) {
	if last, ok := s.back[key]; ok {
		return last, nil
	}
	return s.number(key.record(0))
}

// number returns the number on disk under the record's key, or 0.
func (s *State) number(r Record) (uint64, error) {
	b, err := s.stored(r)
	if err != nil {
		return 0, err
	}
	return numberOf(r.Table, b)
}

func numberOf(t Table, value []byte) (uint64, error) {
	switch {
	case value == nil:
		return 0, nil
	case len(value) == 8:
		return binary.BigEndian.Uint64(value), nil
	}
	return 0, fmt.Errorf("%w: stored %s of %d bytes", ErrFormat, t, len(value))
}

// stored returns the value on disk under the record's key, or nil.
func (s *State) stored(r Record) ([]byte, error) {
	if s.disk == nil {
		return nil, nil
	}
	b, err := s.disk.Record(r.Table, r.Key)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return b, err
}

// known is placed for a state that is being brought forward: an error of the disk
// stays in broken, and what came of it must not be used.
func (s *State) known(author exchange.Dept, id ID) bool {
	_, ok, err := s.placed(author, id)
	s.broken = errors.Join(s.broken, err)
	return ok
}

// records lists what verified leaves have made of the state, each key once, with its last value.
func records(leaves []newLeaf) []Record {
	type name struct {
		of  FactType // 0 for an author
		key string
	}
	out := make([]Record, 0, 2*len(leaves)+8)
	said, tagged := map[name]bool{}, make(map[tagKey]bool, len(leaves))
	counted := map[string]bool{}
	for _, n := range slices.Backward(leaves) {
		for _, r := range slices.Backward(n.counters) {
			if !counted[string(r.Key)] {
				counted[string(r.Key)] = true
				out = append(out, r)
			}
		}
		out = append(out, authorID{n.entry.Author, n.entry.ID}.record(placedOf(n))) // there is one leaf for an id
		if a := n.entry.Access; a != nil {
			if k := (tagKey{n.entry.Author, a.Epoch, a.HolderTag}); !tagged[k] {
				tagged[k] = true
				out = append(out, k.record(n.index+1))
			}
		}
		if e := n.entry.Erase; e != nil && n.leaf.Result == Committed { // a second one is stale
			out = append(out, e.of().erased(n.index+1))
		}
		if f := n.fact; f != nil && !said[name{f.Type, f.Key}] {
			said[name{f.Type, f.Key}] = true
			out = append(out, recordOfFact(f))
		}
		for _, f := range n.struck {
			out = append(out, recordOfFact(f))
		}
		if f := n.frame; f != nil && !said[name{0, string(f.Dept)}] {
			said[name{0, string(f.Dept)}] = true
			out = append(out, recordOfAuthor(f.Dept, authorState{f.Seq, f.hash}))
		}
	}
	slices.Reverse(out) // an author's ids ascend, and bbolt inserts ascending keys without moving the others
	return out
}

// forget drops from memory where flushed leaves stand, and their personal facts: the disk knows.
func (s *State) forget(leaves []newLeaf) {
	for _, n := range leaves {
		delete(s.ids, authorID{n.entry.Author, n.entry.ID})
		s.evict(n.fact)
		for _, f := range n.struck {
			s.evict(f)
		}
		s.counters.forget(n)
		if n.startsLists() {
			s.evictListed(n)
		}
		if a := n.entry.Access; a != nil {
			if key := (tagKey{n.entry.Author, a.Epoch, a.HolderTag}); s.back[key] == n.index+1 {
				delete(s.back, key)
			}
		}
		if e := n.entry.Erase; e != nil && n.leaf.Result == Committed {
			delete(s.erased, e.of())
		}
	}
}
