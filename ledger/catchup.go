package ledger

import (
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/merkle"
)

// ErrStretch reports leaves from another node that are not the part of the ledger
// that was asked for. Nothing of them was taken: ask another node.
var ErrStretch = errors.New("not that part of the ledger")

// A Stretch is consecutive leaves as one node hands them to another, whole frames
// of them, with the proof that the tree behind them is a part of a larger one.
type Stretch struct {
	Frames []Carried   `cbor:"1,keyasint"`
	Proof  []gm.Digest `cbor:"2,keyasint"` // RFC 9162 section 2.1.4.1
	// Until is set where the node has left the leaves to an archive. There are no frames then, and
	// the proof is for the tree of so many leaves: who has an archive takes them from there.
	Until uint64 `cbor:"3,keyasint,omitempty"`
}

// MaxArchived is how many leaves an answer without frames goes on for at most.
const MaxArchived = 1024

// Carried is the leaves that one frame brought.
type Carried struct {
	Record []byte   `cbor:"1,keyasint"` // encoded FrameRecord
	Leaves [][]byte `cbor:"2,keyasint"`
}

// flushForStretchWithin bounds the wait for a disk that hangs. The caller then asks another node.
const flushForStretchWithin = 2 * time.Second

// Stretch returns leaves from a place on where a frame begins, as many frames as it
// takes to reach so many bytes, with the proof for a tree of size leaves. ErrNotFound
// means that this node does not have so many on disk.
func (l *Ledger) Stretch(from, size uint64, bytes int) (s Stretch, err error) {
	l.mu.RLock()
	flushed, verified := l.stats.Flushed, l.verified
	l.mu.RUnlock()
	if flushed < size && size <= verified {
		// A quiet node puts its flushes off, and a repair asks each member only once.
		ctx, cancel := context.WithTimeout(context.Background(), flushForStretchWithin)
		defer cancel()
		if l.awaitStored(ctx, size) == nil {
			flushed = size
		}
	}
	if size > flushed || from >= size {
		return s, fmt.Errorf("leaves %d to %d, of %d here: %w", from, size, flushed, ErrNotFound)
	}
	var at gm.Digest
	end, taken := from, 0
	full := errors.New("full")
	err = l.cfg.Storage.Leaves(from, size, func(index uint64, b []byte) error {
		leaf, _, err := DecodeLeaf(b)
		if err != nil {
			return err
		}
		if leaf.Frame != at || index == from {
			if taken >= bytes && index > from {
				return full
			}
			record, err := l.cfg.Storage.Frame(leaf.Frame)
			if err != nil {
				return err
			}
			s.Frames, at = append(s.Frames, Carried{Record: record}), leaf.Frame
			taken += len(record)
		}
		last := &s.Frames[len(s.Frames)-1]
		last.Leaves = append(last.Leaves, b)
		end, taken = index+1, taken+len(b)
		return nil
	})
	switch {
	case errors.Is(err, ErrArchived) && end == from:
		end = min(size, from+MaxArchived)
		s.Until = end
	case err != nil && !errors.Is(err, full) && !errors.Is(err, ErrArchived):
		return s, err
	}
	s.Proof, err = l.tree.Consistency(end, size)
	return s, err
}

// Archives reaches the nodes that give out the ledger; exchange/internal/peer does.
type Archives interface {
	// Leaves asks dept for leaves from a place on, with the proof for a tree of size.
	Leaves(ctx context.Context, dept exchange.Dept, from, size uint64) (Stretch, error)
}

// CatchUp brings this ledger to what an encoded manifest describes, with leaves
// from the first of depts that has the right ones. It returns once all of it is
// verified and on disk; TakeUp is left to do. A node that is asked can delay it and do nothing else; the
// manifest is the leader's word, as the replicated log is.
func (l *Ledger) CatchUp(ctx context.Context, manifest []byte, from Archives, depts ...exchange.Dept) error {
	m, err := DecodeManifest(manifest)
	if err != nil {
		return err
	}
	var failed []error
	for len(depts) > 0 {
		done, err := l.Reached(manifest)
		if done || err != nil {
			return err
		}
		at := l.Size()
		if at >= m.Leaves {
			if err := l.awaitStored(ctx, m.Leaves); err != nil {
				return err
			}
			continue
		}
		s, err := from.Leaves(ctx, depts[0], at, m.Leaves)
		if err == nil {
			err = l.adopt(ctx, m, at, s)
		}
		switch {
		case errors.Is(err, ErrHalted) || ctx.Err() != nil:
			return err
		case err != nil:
			failed = append(failed, fmt.Errorf("%s: %w", depts[0], err))
			depts = depts[1:]
		}
	}
	return fmt.Errorf("nobody has leaves %d to %d: %w", l.Size(), m.Leaves, errors.Join(failed...))
}

// adopt takes a stretch that begins at from. The tree is asked first, so that
// leaves which are not part of the manifest's are refused before anything changed;
// ones that are and do not hold can only come of a leader that lies, and halt.
func (l *Ledger) adopt(ctx context.Context, m Manifest, from uint64, s Stretch) error {
	if err := l.waitFor(ctx, func() bool { return len(l.leaves) < maxBehind }); err != nil {
		return err
	}
	records := make([]FrameRecord, len(s.Frames))
	for i, f := range s.Frames {
		var err error
		if records[i], _, err = DecodeFrameRecord(f.Record); err != nil {
			return fmt.Errorf("%w: %w", ErrStretch, err)
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.haltErr != nil {
		return l.haltErr
	}
	if l.state.size != from {
		return nil // the replicated log was faster; whoever asked looks again
	}
	if err := l.leadsTo(m, s); err != nil {
		return err
	}
	for i, f := range s.Frames {
		for _, b := range f.Leaves {
			n, err := l.state.restore(l.state.size, b, records[i])
			if errors.Is(err, ErrTooOld) {
				return l.haltLocked(err)
			}
			if err != nil {
				return l.haltLocked(fmt.Errorf("the ledger of the leader's manifest does not hold: %w", err))
			}
			l.place([]newLeaf{n})
		}
	}
	l.batches = append(l.batches, l.position())
	l.wake()
	return nil
}

// leadsTo reports why the tree with the stretch behind it is not a part of the
// manifest's. The caller holds mu.
func (l *Ledger) leadsTo(m Manifest, s Stretch) error {
	next := l.tree.Fork()
	for _, f := range s.Frames {
		for _, b := range f.Leaves {
			next.Append(merkle.LeafHash(l.cfg.Engine, b))
		}
	}
	size := next.Size()
	if size == l.state.size || size > m.Leaves {
		return fmt.Errorf("%w: it ends at %d, between %d and %d is wanted", ErrStretch, size, l.state.size, m.Leaves)
	}
	root, err := next.RootAt(size)
	if err != nil {
		return err
	}
	if err := merkle.VerifyConsistency(l.cfg.Engine, size, m.Leaves, s.Proof, root, m.Root); err != nil {
		return fmt.Errorf("%w: %w", ErrStretch, err)
	}
	return nil
}

// A Whole is what shows that leaves are all of a ledger's between two places.
type Whole struct {
	Note []byte      // the newest tree head that a quorum has cosigned
	Size uint64      // of its tree
	Edge []gm.Digest // of the tree in front of the first leaf
	Path []gm.Digest // RFC 9162 section 2.1.4.1, from the tree that ends with the last leaf to that head's
}

// Whole waits until the leaves from first up to next are cosigned and on disk, and proves them. With next
// 0 they are all that are cosigned; it returns where they end.
func (l *Ledger) Whole(ctx context.Context, first, next uint64) (w Whole, end uint64, err error) {
	if err := l.AwaitCheckpoint(ctx, max(next, first+1)); err != nil {
		return w, 0, fmt.Errorf("no cosigned checkpoint covers the entries yet: %w", err)
	}
	size, note, err := l.Checkpoint()
	if err != nil {
		return w, 0, err
	}
	if next == 0 {
		next = size
	}
	if first >= next {
		return w, 0, fmt.Errorf("entries %d to %d: %w", first, next, ErrNotFound)
	}
	if err := l.awaitStored(ctx, next); err != nil {
		return w, 0, err
	}
	w.Note, w.Size = note, size
	if w.Edge, err = l.tree.Edge(first); err != nil {
		return w, 0, err
	}
	w.Path, err = l.tree.Consistency(next, size)
	return w, next, err
}
