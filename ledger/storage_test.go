package ledger

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"sync"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
)

// memStorage is a Storage that dies with the test. It is strict: a leaf that is
// written again, out of order or without its frame is an error.
type memStorage struct {
	mu sync.Mutex
	// mu protects what follows.
	leaves       [][]byte
	frames       map[gm.Digest]FrameRecord
	at           Position
	state        map[Table]map[string][]byte
	tiles        map[string][]byte
	note         []byte
	noteSize     uint64
	last         map[string][]byte
	cosigned     uint64
	cosignedRoot gm.Digest
	fail         error  // what every write returns from now on
	archived     uint64 // leaves that are not kept any more
}

func newMemStorage() *memStorage {
	m := &memStorage{frames: map[gm.Digest]FrameRecord{}, state: map[Table]map[string][]byte{}, tiles: map[string][]byte{}}
	m.last = map[string][]byte{}
	for _, t := range Tables() {
		m.state[t] = map[string][]byte{}
	}
	return m
}

// clone is what a crash at this moment leaves.
func (m *memStorage) clone() *memStorage {
	m.mu.Lock()
	defer m.mu.Unlock()
	c := &memStorage{leaves: slices.Clone(m.leaves), frames: maps.Clone(m.frames), at: m.at, state: map[Table]map[string][]byte{}, tiles: maps.Clone(m.tiles),
		note: m.note, last: maps.Clone(m.last), noteSize: m.noteSize, cosigned: m.cosigned, cosignedRoot: m.cosignedRoot}
	for t, records := range m.state {
		c.state[t] = maps.Clone(records)
	}
	return c
}

func (m *memStorage) Position() (Position, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.at, nil
}

func (m *memStorage) RecordsOf(t Table, keys [][]byte) ([][]byte, error) {
	values := make([][]byte, len(keys))
	for i, key := range keys {
		values[i], _ = m.Record(t, key) // nil for those that are not there
	}
	return values, nil
}

func (m *memStorage) Record(t Table, key []byte) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	b, ok := m.state[t][string(key)]
	if !ok {
		return nil, ErrNotFound
	}
	return b, nil
}

func (m *memStorage) Records(t Table, fn func(key, value []byte) error) error {
	m.mu.Lock()
	records := maps.Clone(m.state[t])
	m.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(records)) {
		if err := fn([]byte(key), records[key]); err != nil {
			return err
		}
	}
	return nil
}

func (m *memStorage) Leaves(from, to uint64, fn func(uint64, []byte) error) error {
	m.mu.Lock()
	leaves, archived := slices.Clone(m.leaves), m.archived
	m.mu.Unlock()
	for ; from < to; from++ {
		if from < archived {
			return ErrArchived
		}
		if err := fn(from, leaves[from]); err != nil {
			return err
		}
	}
	return nil
}

func (m *memStorage) Tile(level int, index uint64) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	b, ok := m.tiles[fmt.Sprint(level, index)]
	if !ok {
		return nil, ErrNotFound
	}
	return b, nil
}

func (m *memStorage) Flush(f Flush) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case m.fail != nil:
		return m.fail
	case f.First != uint64(len(m.leaves)):
		return fmt.Errorf("flush from %d onto %d leaves", f.First, len(m.leaves))
	case f.Applied < m.at.Applied || f.Time < m.at.Time || f.Witnessed < m.at.Witnessed || f.Position.Leaves != f.First+uint64(len(f.Leaves)):
		return fmt.Errorf("flush at %v after %v", f.Position, m.at)
	}
	for _, r := range f.Records {
		m.state[r.Table][string(r.Key)] = r.Value
	}
	for _, t := range f.Tiles {
		at := fmt.Sprint(t.Level, t.Index)
		if _, known := m.tiles[at]; known {
			return fmt.Errorf("tile %s written again", at)
		}
		m.tiles[at] = t.Bytes
	}
	for hash, r := range f.Frames {
		if _, known := m.frames[hash]; known {
			return fmt.Errorf("frame %x written again", hash[:4])
		}
		m.frames[hash] = r
	}
	for _, b := range f.Leaves {
		leaf, _, err := DecodeLeaf(b)
		if err != nil {
			return err
		}
		if _, known := m.frames[leaf.Frame]; !known {
			return fmt.Errorf("leaf %d without its frame", len(m.leaves))
		}
		m.leaves = append(m.leaves, bytes.Clone(b))
	}
	m.at = f.Position
	return nil
}

func (m *memStorage) Leaf(index uint64) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if index >= uint64(len(m.leaves)) {
		return nil, ErrNotFound
	}
	if index < m.archived {
		return nil, ErrArchived
	}
	return m.leaves[index], nil
}

func (m *memStorage) Frame(hash gm.Digest) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r, ok := m.frames[hash]
	if !ok {
		return nil, ErrNotFound
	}
	return canon.Marshal(r)
}

func (m *memStorage) LastCheckpoints() (map[string][]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.last), nil
}

func (m *memStorage) PutCheckpoint(size uint64, note []byte, absent ...string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.fail != nil {
		return m.fail
	}
	for _, name := range absent {
		m.last[name] = m.note
	}
	m.noteSize, m.note = size, note
	return nil
}

func (m *memStorage) Checkpoint() (uint64, []byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.noteSize, m.note, nil
}

func (m *memStorage) PutCosigned(size uint64, root gm.Digest) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case m.fail != nil:
		return m.fail
	case size <= m.cosigned:
		return fmt.Errorf("cosigned %d after %d", size, m.cosigned)
	}
	m.cosigned, m.cosignedRoot = size, root
	return nil
}

func (m *memStorage) Cosigned() (uint64, gm.Digest, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.cosigned, m.cosignedRoot, nil
}
