package store

import (
	"context"
	"errors"
	"fmt"

	"xinqiao/crypto/gm"
	"xinqiao/ledger"
)

// Damage is a shard that does not hold.
type Damage struct {
	Shard       uint64
	First, Next uint64 // its leaves
	Err         error  // the first thing that is wrong; ErrCorrupt
}

// Damaged reads all shards and hashes them again.
func (s *Store) Damaged(ctx context.Context) (list []Damage, err error) {
	for _, sh := range s.sealed() {
		err := sh.broken
		if err == nil {
			err = sh.verify(gm.Emmansun(), ctx.Err)
		}
		if ctx.Err() != nil {
			return list, ctx.Err()
		}
		if err != nil {
			list = append(list, Damage{sh.number, sh.first(), sh.end(), err})
		}
	}
	return list, s.Err()
}

// Fetch returns leaves of another node's ledger, at least that at from and none from
// size on, with the records of their frames. Whoever asks believes none of it.
type Fetch func(ctx context.Context, from, size uint64) (ledger.Stretch, error)

// Repaired is what was fetched for a shard, and which files of archives were passed over.
type Repaired struct {
	Leaves, Frames int
	Wrong          []error
}

// Mend writes the file of a damaged shard again, from the first archive whose copy holds. Where
// there is none, what can still be read in the old file is taken from there, unless fresh says
// that even that is in doubt, and the rest comes from fetch.
// The new file takes the old one's place only when its leaves lead to the root that was
// recorded when the shard was sealed; otherwise the error is ErrCorrupt, and another
// node may have the right ones.
func (s *Store) Mend(ctx context.Context, number uint64, fresh bool, fetch Fetch) (Repaired, error) {
	s.sealing.Lock()
	defer s.sealing.Unlock()
	all := s.sealed()
	if number >= uint64(len(all)) {
		return Repaired{}, fmt.Errorf("%w: there is no shard %d", ErrRecord, number)
	}
	old := all[number]
	m := &mender{ctx: ctx, old: old, fresh: fresh, fetch: fetch, ahead: map[uint64][]byte{}, frames: map[gm.Digest][]byte{}, at: map[gm.Digest]uint64{}}
	whole, wrong, err := s.archive.sound(ctx, number)
	if m.Wrong = wrong; err == nil {
		defer whole.close()
		m.old, m.fresh = whole, false
	} else if ctx.Err() != nil {
		return m.Repaired, ctx.Err()
	}
	sh, err := s.writeShard(ctx, shardSource{number: number, width: old.leaves, leaves: m.each, frame: m.frame}, func(h shardHead) error { return sameRoot(h, old) })
	if err != nil {
		err = fmt.Errorf("write shard %d again: %w", number, err)
		if len(m.Wrong) > 0 {
			err = fmt.Errorf("%w; no archive could be used: %v", err, errors.Join(m.Wrong...))
		}
		return m.Repaired, err
	}
	s.replace(sh)
	return m.Repaired, nil
}

// mender gives the leaves and frames of a shard, wherever they are.
type mender struct {
	Repaired
	ctx   context.Context
	old   *shard // or an archive's copy
	fresh bool
	fetch Fetch

	ahead  map[uint64][]byte    // leaves that came with the last that was asked for
	frames map[gm.Digest][]byte // records that came with leaves
	at     map[gm.Digest]uint64 // a leaf of each frame
}

func (m *mender) each(from, to uint64, fn func(uint64, []byte) error) error {
	for i := from; i < to; i++ {
		b, err := m.old.leaf(i)
		if err != nil || m.fresh {
			b, err = m.missing(i)
		}
		if err != nil {
			return err
		}
		frame, err := frameOf(b)
		if err != nil {
			return err
		}
		m.at[frame] = i
		if err := fn(i, b); err != nil {
			return err
		}
	}
	return nil
}

// missing returns a leaf from another node.
func (m *mender) missing(index uint64) ([]byte, error) {
	m.Leaves++
	if b, ok := m.ahead[index]; ok {
		return b, nil
	}
	if err := m.ask(index, m.old.end()); err != nil {
		return nil, err
	}
	return m.ahead[index], nil
}

func (m *mender) ask(from, size uint64) error {
	s, err := m.fetch(m.ctx, from, size)
	if err != nil {
		return err
	}
	clear(m.ahead)
	for _, f := range s.Frames {
		for i, b := range f.Leaves {
			if i == 0 {
				frame, err := frameOf(b)
				if err != nil {
					return err
				}
				m.frames[frame] = f.Record
			}
			m.ahead[from] = b
			from++
		}
	}
	if len(m.ahead) == 0 {
		return fmt.Errorf("%w: no leaves came", ErrCorrupt)
	}
	return nil
}

// frame returns the record of a frame of the leaves that each has given.
func (m *mender) frame(hash gm.Digest) ([]byte, error) {
	b, err := m.old.frame(hash)
	if err == nil {
		err = checkFrame(gm.Emmansun(), hash, b)
	}
	if err == nil {
		return b, nil
	}
	m.Frames++
	if m.frames[hash] == nil {
		if err := m.ask(m.at[hash], m.at[hash]+1); err != nil {
			return nil, err
		}
	}
	if b = m.frames[hash]; checkFrame(gm.Emmansun(), hash, b) != nil {
		return nil, errors.Join(ErrCorrupt, fmt.Errorf("frame %x is not what came for it", hash[:4]))
	}
	return b, nil
}
