package detect

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
)

type snapshot struct {
	Rules []byte
	Seen  seenSet
}

// Snapshot evaluates the inbox, stores the flags, and returns the rules' state. It names operators, so it must be
// stored encrypted.
func (d *Detector) Snapshot() ([]byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := errors.Join(d.evaluate(), d.save()); err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err := gob.NewEncoder(&out).Encode(snapshot{d.engine.Snapshot(), d.seen})
	return out.Bytes(), err
}

// Restore continues from a Snapshot. Call it before Entries. Entries that the snapshot includes may come again.
func (d *Detector) Restore(state []byte) error {
	var s snapshot
	if err := gob.NewDecoder(bytes.NewReader(state)).Decode(&s); err != nil {
		return fmt.Errorf("decode the snapshot: %w", err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.engine.Restore(s.Rules); err != nil {
		return err
	}
	d.seen = s.Seen
	d.forgetHandled(d.flags...) // they may have been handled after the snapshot
	return nil
}

// seenWords bounds a seenSet to the latest million entries. A detail that arrives later than that is not evaluated.
const seenWords = 1 << 14

// A seenSet is a set of ledger indices that includes all but the latest.
type seenSet struct {
	First uint64 // the indices below 64 times First are in the set
	Words []uint64
}

func (s *seenSet) has(i uint64) bool {
	word := i / 64
	return word < s.First || word-s.First < uint64(len(s.Words)) && s.Words[word-s.First]&(1<<(i%64)) != 0
}

// add inserts an index and reports whether it was new.
func (s *seenSet) add(i uint64) bool {
	word, bit := i/64, uint64(1)<<(i%64)
	if word < s.First {
		return false
	}
	if word >= s.First+seenWords {
		first := word + 1 - seenWords
		s.First, s.Words = first, s.Words[min(first-s.First, uint64(len(s.Words))):]
	}
	if missing := int(word-s.First) + 1 - len(s.Words); missing > 0 {
		s.Words = append(s.Words, make([]uint64, missing)...)
	}
	fresh := s.Words[word-s.First]&bit == 0
	s.Words[word-s.First] |= bit
	return fresh
}
