package ledger

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/merkle"
)

// Scratch is temporary space for the state that Scrub computes. It starts empty and need not survive a crash.
type Scratch interface {
	// Put stores records in place of those with the same keys.
	Put([]Record) error
	// Record returns the value of a record, or ErrNotFound.
	Record(t Table, key []byte) ([]byte, error)
	// Records calls fn for every record of a table.
	Records(t Table, fn func(key, value []byte) error) error
}

// ErrScratch reports that Scrub could not use its Scratch. It says nothing about the ledger.
var ErrScratch = errors.New("write the temporary state")

// Scrub is ScrubWith for small ledgers: it keeps the state in memory, some 300 bytes a leaf.
func Scrub(ctx context.Context, cfg Config) (sound uint64, err error) {
	return ScrubWith(ctx, cfg, memoryScratch{})
}

// ScrubWith reads a whole stored ledger that nobody writes to and believes nothing of
// it: every leaf is judged again from the first on, every frame followed and its
// signature verified again, every tile, every record of the state and what was
// cosigned compared with what that adds up to. Open relies on all this; a disk that
// rots, or that somebody has changed with every checksum put right, shows here.
//
// It returns the number of leaves that hold, and an error about the first thing that
// does not. Its memory does not grow with the ledger. Of cfg it uses neither Self's keys nor Verified.
func ScrubWith(ctx context.Context, cfg Config, scratch Scratch) (sound uint64, err error) {
	l := newLedger(cfg)
	l.state = newState(cfg.Engine, cfg.Origin, cfg.AuthorityCert)
	l.state.disk = scratch
	// The tree reads a stored tile only after spill has compared it.
	if l.tree, err = merkle.Restore(cfg.Engine, cfg.Storage, 0, nil); err != nil {
		return 0, err
	}
	at, err := cfg.Storage.Position()
	if err != nil {
		return 0, err
	}
	s := scrubber{Ledger: l, scratch: scratch}
	if err := s.reevaluate(ctx, at); err != nil {
		return l.verified, err
	}
	if got := (Position{at.Applied, l.state.size, l.state.time, l.state.witnessed}); got != at {
		return l.verified, fmt.Errorf("%w: the stored position is not that of its leaves", ErrFormat)
	}
	if _, err := cfg.Storage.Leaf(at.Leaves); !errors.Is(err, ErrNotFound) {
		return l.verified, fmt.Errorf("%w: a leaf after the last (%v)", ErrFormat, err)
	}
	if err := s.sameState(ctx); err != nil {
		return l.verified, err
	}
	return l.verified, l.openCosigned()
}

type scrubber struct {
	*Ledger
	scratch Scratch
}

// reevaluate builds state and tree up from the stored leaves, rebuildStep of them at a time.
func (s scrubber) reevaluate(ctx context.Context, at Position) error {
	var r FrameRecord
	var of gm.Digest
	err := s.cfg.Storage.Leaves(0, at.Leaves, func(index uint64, b []byte) error {
		leaf, _, err := DecodeLeaf(b)
		if err != nil {
			return fmt.Errorf("leaf %d: %w", index, err)
		}
		if leaf.Frame != of || index == 0 {
			if err := s.verifyRead(ctx, rebuildStep); err != nil {
				return err
			}
			if r, err = s.frameRecord(leaf.Frame); err != nil {
				return fmt.Errorf("leaf %d: %w", index, err)
			}
			of = leaf.Frame
		}
		n, err := s.state.restore(index, b, r)
		if err == nil {
			s.place([]newLeaf{n})
		}
		return err
	})
	if err != nil {
		return err
	}
	return s.verifyRead(ctx, 0)
}

func (s scrubber) frameRecord(hash gm.Digest) (FrameRecord, error) {
	b, err := s.cfg.Storage.Frame(hash)
	if err != nil {
		return FrameRecord{}, fmt.Errorf("%w: frame %x: %w", ErrFormat, hash[:4], err)
	}
	record, _, err := DecodeFrameRecord(b)
	return record, err
}

// verifyRead verifies the frame that was read last, and spills once at least keep leaves are in memory.
func (s scrubber) verifyRead(ctx context.Context, keep int) error {
	if leaves := s.unverified(); len(leaves) > 0 && leaves[0].frame != nil {
		if err := s.verifyFrame(leaves); err != nil {
			return fmt.Errorf("leaf %d: %w", leaves[0].index, err)
		}
	}
	s.verified = s.state.size
	if len(s.leaves) < keep {
		return ctx.Err()
	}
	return errors.Join(s.spill(), ctx.Err())
}

// spill compares the tiles that are complete, and moves the state of the leaves in memory to the scratch space.
func (s scrubber) spill() error {
	s.settle(s.verified)
	for _, t := range s.tree.Complete(s.state.size) {
		b, err := s.cfg.Storage.Tile(t.Level, t.Index)
		if err != nil || !bytes.Equal(b, t.Bytes) {
			return fmt.Errorf("%w: tile %d of level %d is not that of its leaves (%v)", ErrFormat, t.Index, t.Level, err)
		}
	}
	if err := s.scratch.Put(records(s.leaves)); err != nil {
		return fmt.Errorf("%w: %w", ErrScratch, err)
	}
	s.tree.Stored(s.state.size)
	s.state.forget(s.leaves)
	s.leaves = s.leaves[:0]
	return nil
}

// sameState compares the stored state with the computed one.
func (s scrubber) sameState(ctx context.Context) error {
	for _, t := range []Table{TableFact, TableAuthor, TableID, TableBack, TableErased, TableCounter} {
		if err := s.sameTable(ctx, t); err != nil {
			return err
		}
	}
	counts, err := storedDaily(s.cfg.Storage, s.state.size)
	if err != nil {
		return err
	}
	if counts != nil && !maps.Equal(counts, s.state.rooms.daily) {
		return fmt.Errorf("%w: the daily counts are not what the leaves add up to", ErrFormat)
	}
	// Any frame may be disputed: only the node that gave the verdict knows.
	return s.cfg.Storage.Records(TableDisputed, func(key, value []byte) error {
		if len(key) != gm.HashSize || len(value) > 0 {
			return wrongRecord(TableDisputed, key)
		}
		return nil
	})
}

// sameTable compares every stored record of a table, and counts them, so that none is missing.
func (s scrubber) sameTable(ctx context.Context, t Table) error {
	missing := 0
	if err := s.scratch.Records(t, func(_, _ []byte) error { missing++; return nil }); err != nil {
		return fmt.Errorf("%w: %w", ErrScratch, err)
	}
	err := s.cfg.Storage.Records(t, func(key, value []byte) error {
		if t == TableCounter && string(key) == dailyKey { // sameState compares it
			return nil
		}
		missing--
		if want, err := s.scratch.Record(t, key); err != nil || !bytes.Equal(want, value) {
			return wrongRecord(t, key)
		}
		return ctx.Err()
	})
	if err == nil && missing != 0 {
		return fmt.Errorf("%w: records of the state are missing", ErrFormat)
	}
	return err
}

func wrongRecord(t Table, key []byte) error {
	return fmt.Errorf("%w: a record of %q is not what the leaves add up to: key %x", ErrFormat, t, key)
}

// memoryScratch is a Scratch in memory.
type memoryScratch map[Table]map[string][]byte

func (m memoryScratch) Put(list []Record) error {
	for _, r := range list {
		if m[r.Table] == nil {
			m[r.Table] = map[string][]byte{}
		}
		m[r.Table][string(r.Key)] = r.Value
	}
	return nil
}

func (m memoryScratch) Record(t Table, key []byte) ([]byte, error) {
	if value, ok := m[t][string(key)]; ok {
		return value, nil
	}
	return nil, ErrNotFound
}

func (m memoryScratch) Records(t Table, fn func(key, value []byte) error) error {
	for key, value := range m[t] {
		if err := fn([]byte(key), value); err != nil {
			return err
		}
	}
	return nil
}
