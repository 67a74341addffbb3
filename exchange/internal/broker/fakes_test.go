package broker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy"
)

// memSource is the holder's own system.
type memSource struct {
	mu    sync.Mutex
	held  map[string]material.Material
	files map[string][]byte

	staged map[string][]byte

	opens int
	fail  error
}

func (r *memSource) put(s exchange.Subject, m material.Material) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.held == nil {
		r.held = map[string]material.Material{}
	}
	r.held[s.ID] = m
}

// Place makes the records a Vault.
func (r *memSource) Place(s exchange.Subject, m material.Material) error {
	r.put(s, m)
	return nil
}

// PlacePart keeps a file as it is.
func (r *memSource) PlacePart(s exchange.Subject, item exchange.Item, p exchange.Part, content io.Reader) error {
	b, err := io.ReadAll(content)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.files == nil {
		r.files = map[string][]byte{}
	}
	r.files[s.ID+string(item)+p.String()] = b
	return err
}

// DropPart deletes it.
func (r *memSource) DropPart(s exchange.Subject, item exchange.Item, p exchange.Part) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.files, s.ID+string(item)+p.String())
	return nil
}

// Piece gives it out as a vault does.
func (r *memSource) Piece(s exchange.Subject, item exchange.Item, p exchange.Part, n int) (piece []byte, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	b, ok := r.files[s.ID+string(item)+p.String()]
	if !ok {
		return nil, errDisk
	}
	if n < p.Count() {
		return b[n*exchange.PieceSize:][:p.Length(n)], nil
	}
	for i := range p.Count() {
		sum := gm.Emmansun().Sum(b[i*exchange.PieceSize:][:p.Length(i)])
		piece = append(piece, sum[:]...)
	}
	return piece, nil
}

func (r *memSource) opened() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.opens
}

func (r *memSource) Fetch(_ context.Context, p policy.Permit, s exchange.Subject) (material.Material, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.opens++
	if !p.Valid() {
		return material.Material{}, errors.New("opened without a permit")
	}
	if r.fail != nil {
		return material.Material{}, r.fail
	}
	m, ok := r.held[s.ID]
	if !ok {
		return material.Material{}, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "no record"}
	}
	return m, nil
}

// memStore is a Store in memory whose writes can fail, done or not.
type memStore struct {
	mu   sync.Mutex
	rows map[string]map[string][]byte
	// writes counts what would each be an fsync.
	writes int
	// fault is asked before a write: whether it fails, and whether it is done.
	fault func(kind string) (fails, done bool)
}

var errDisk = errors.New("the disk failed")

func newMemStore() *memStore { return &memStore{rows: map[string]map[string][]byte{}} }

func (s *memStore) Put(kind string, key, v []byte) error {
	return s.Update([]records.Change{{Kind: kind, Key: key, Value: v}})
}

func (s *memStore) Update(changes []records.Change) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.writes++
	failed, done := false, true
	for _, c := range changes {
		if !slices.Contains(store.Kinds(), c.Kind) || c.Delete && c.Value != nil {
			return fmt.Errorf("the store of a node has no kind %q, or does not take the change", c.Kind)
		}
		if s.fault == nil {
			continue
		}
		if fails, anyway := s.fault(c.Kind); fails {
			failed, done = true, anyway
		}
	}
	for _, c := range changes {
		switch {
		case !done:
		case c.Delete:
			delete(s.rows[c.Kind], string(c.Key))
		default:
			if s.rows[c.Kind] == nil {
				s.rows[c.Kind] = map[string][]byte{}
			}
			s.rows[c.Kind][string(c.Key)] = slices.Clone(c.Value)
		}
	}
	if failed {
		return errDisk
	}
	return nil
}

func (s *memStore) Get(kind string, key []byte) ([]byte, bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	v, ok := s.rows[kind][string(key)]
	return slices.Clone(v), ok, nil
}

func (s *memStore) Each(kind string, fn func(key, value []byte) error) error {
	s.mu.Lock()
	rows := maps.Clone(s.rows[kind])
	s.mu.Unlock()
	for _, k := range slices.Sorted(maps.Keys(rows)) {
		if err := fn([]byte(k), rows[k]); err != nil {
			return err
		}
	}
	return nil
}

func (s *memStore) Delete(kind string, key []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.rows[kind], string(key))
	return nil
}

func (s *memStore) setFault(fn func(kind string) (fails, done bool)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fault = fn
}

// memLedger is a ledger.Storage in memory.
type memLedger struct {
	mu       sync.Mutex
	leaves   [][]byte
	frames   map[gm.Digest]ledger.FrameRecord
	at       ledger.Position
	records  map[string][]byte // by table and key
	noteSize uint64
	note     []byte
	size     uint64
	root     gm.Digest
}

func newMemLedger() *memLedger {
	return &memLedger{frames: map[gm.Digest]ledger.FrameRecord{}, records: map[string][]byte{}}
}

func (m *memLedger) Position() (ledger.Position, error) { return m.at, nil }

func (m *memLedger) RecordsOf(t ledger.Table, keys [][]byte) ([][]byte, error) {
	values := make([][]byte, len(keys))
	for i, key := range keys {
		values[i], _ = m.Record(t, key) // nil for those that are not there
	}
	return values, nil
}

func (m *memLedger) Record(t ledger.Table, key []byte) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	b, ok := m.records[string(t)+string(key)]
	if !ok {
		return nil, ledger.ErrNotFound
	}
	return b, nil
}

func (m *memLedger) Records(t ledger.Table, fn func(key, value []byte) error) error {
	m.mu.Lock()
	rows := maps.Clone(m.records)
	m.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		if key, ok := bytes.CutPrefix([]byte(name), []byte(t)); ok {
			if err := fn(key, rows[name]); err != nil {
				return err
			}
		}
	}
	return nil
}

// Leaves is asked only when a ledger opens, and this one opens empty.
func (m *memLedger) Leaves(uint64, uint64, func(uint64, []byte) error) error { return nil }

// Tile is never asked: no test here has so many leaves.
func (m *memLedger) Tile(int, uint64) ([]byte, error) { return nil, ledger.ErrNotFound }

func (m *memLedger) Flush(f ledger.Flush) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.leaves = append(m.leaves[:f.First], f.Leaves...)
	maps.Copy(m.frames, f.Frames)
	m.at = f.Position
	for _, r := range f.Records {
		m.records[string(r.Table)+string(r.Key)] = r.Value
	}
	return nil
}

func (m *memLedger) Leaf(index uint64) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if index >= uint64(len(m.leaves)) {
		return nil, ledger.ErrNotFound
	}
	return m.leaves[index], nil
}

func (m *memLedger) Frame(hash gm.Digest) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r, ok := m.frames[hash]
	if !ok {
		return nil, ledger.ErrNotFound
	}
	return canon.Marshal(r)
}

func (m *memLedger) LastCheckpoints() (map[string][]byte, error) { return map[string][]byte{}, nil }

func (m *memLedger) PutCheckpoint(size uint64, note []byte, _ ...string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.noteSize, m.note = size, note
	return nil
}

func (m *memLedger) Checkpoint() (uint64, []byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.noteSize, m.note, nil
}

func (m *memLedger) PutCosigned(size uint64, root gm.Digest) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.size, m.root = size, root
	return nil
}

func (m *memLedger) Cosigned() (uint64, gm.Digest, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.size, m.root, nil
}

// Stage keeps a piece as it is.
func (r *memSource) Stage(id [16]byte, n int, piece []byte) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.staged == nil {
		r.staged = map[string][]byte{}
	}
	r.staged[fmt.Sprint(id, n)] = bytes.Clone(piece)
	return nil
}

// Staged reads them.
func (r *memSource) Staged(id [16]byte, pieces int) io.Reader {
	r.mu.Lock()
	defer r.mu.Unlock()
	var all []byte
	for n := range pieces {
		all = append(all, r.staged[fmt.Sprint(id, n)]...)
	}
	return bytes.NewReader(all)
}

// Unstage deletes them.
func (r *memSource) Unstage(id [16]byte, pieces int) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n := range pieces {
		delete(r.staged, fmt.Sprint(id, n))
	}
	return nil
}

// Describe says what a file is.
func (r *memSource) Describe(from io.Reader) (exchange.Part, error) {
	b, err := io.ReadAll(from)
	return partOf(b), err
}
