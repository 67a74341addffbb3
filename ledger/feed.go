package ledger

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/merkle"
)

// VerifiedLeaf is a leaf as Config.Verified is told of it.
type VerifiedLeaf struct {
	Index uint64
	Leaf  Leaf
	Entry Entry
	Hash  gm.Digest // the leaf's, as the tree has it
}

// feed is the state of the calls of Config.Verified.
type feed struct {
	live     bool   // leaves are told as they are verified; otherwise feedFrom reads them back
	verified uint64 // behind the newest leaf that was verified since the start
}

// maxUndelivered bounds how many stored leaves are in memory at a time.
const maxUndelivered = 1024

// deliver hands a verified leaf to Config.Verified, unless earlier ones have to come first.
func (l *Ledger) deliver(n newLeaf) {
	if l.cfg.Verified == nil {
		return
	}
	l.feeding.Lock()
	defer l.feeding.Unlock()
	if l.feed.verified = n.index + 1; l.feed.live {
		l.cfg.Verified([]VerifiedLeaf{{n.index, n.leaf, n.entry, n.hash}})
	}
}

// feedLoop tells the leaves that were stored when the ledger was opened.
func (l *Ledger) feedLoop(stored uint64) {
	if l.cfg.Verified != nil {
		l.feedFrom(context.Background(), stored)
	}
}

// Refeed asks Config.Resume again and tells Config.Verified the leaves that it names, as after a start. It returns
// when new leaves are told at once again, or when ctx ends; then no more are told. While stored leaves are being
// told, it does nothing and reports false.
func (l *Ledger) Refeed(ctx context.Context) bool {
	l.feeding.Lock()
	live := l.feed.live
	l.feed.live = false
	l.feeding.Unlock()
	if live {
		l.feedFrom(ctx, l.Verified())
	}
	return live
}

// feedFrom tells the leaves that Config.Resume names, but those that lie in archives out of reach, until it has caught
// up with those that are verified meanwhile.
func (l *Ledger) feedFrom(ctx context.Context, stored uint64) {
	var again []uint64
	var at uint64
	if l.cfg.Resume != nil {
		again, at = l.cfg.Resume()
	}
	for indices := range slices.Chunk(again, maxUndelivered) {
		if !l.deliverStored(ctx, indices) {
			return
		}
	}
	for half := at + (stored-min(at, stored))/2; ; {
		l.feeding.Lock()
		end := min(at+maxUndelivered, max(stored, l.feed.verified))
		l.feed.live = at >= end
		l.feeding.Unlock()
		if at >= end {
			return
		}
		if at == half {
			l.cfg.Crash("feed-half")
		} else if at < half {
			end = min(end, half)
		}
		indices := make([]uint64, 0, end-at)
		for ; at < end; at++ {
			indices = append(indices, at)
		}
		if !l.deliverStored(ctx, indices) {
			return
		}
	}
}

// deliverStored reports whether the feed may go on. A ledger that has halted stays up to be looked at, in the index
// too.
func (l *Ledger) deliverStored(ctx context.Context, indices []uint64) bool {
	select {
	case <-l.stop:
		return false
	case <-ctx.Done():
		return false
	default:
	}
	leaves, err := l.readAll(indices)
	if len(leaves) > 0 {
		l.cfg.Verified(leaves)
	}
	if err != nil {
		l.haltWith(err)
	}
	return err == nil
}

// readAll reads leaves on all cores, but those that lie in archives out of reach. With an error come the leaves
// before the one that it is about.
func (l *Ledger) readAll(indices []uint64) ([]VerifiedLeaf, error) {
	read, errs := make([]VerifiedLeaf, len(indices)), make([]error, len(indices))
	stored := l.readRange(indices)
	var readers sync.WaitGroup
	cores := runtime.GOMAXPROCS(0)
	for core := range cores {
		readers.Go(func() {
			for i := core; i < len(read); i += cores {
				t := &read[i]
				if t.Index = indices[i]; i < len(stored) {
					t.Leaf, t.Entry, errs[i] = DecodeLeaf(stored[i])
					t.Hash = merkle.LeafHash(l.cfg.Engine, stored[i])
				} else {
					t.Leaf, t.Entry, t.Hash, errs[i] = l.read(t.Index)
				}
			}
		})
	}
	readers.Wait()
	kept := read[:0]
	for i, err := range errs {
		if err != nil && !errors.Is(err, ErrArchived) {
			return kept, fmt.Errorf("read leaf %d: %w", read[i].Index, err)
		}
		if err == nil {
			kept = append(kept, read[i])
		}
	}
	return kept, nil
}

// readRange returns the stored leaves at the first of some ascending indices, if those are consecutive. One by one,
// each leaf of a shard would cost a database lookup and two system calls.
func (l *Ledger) readRange(indices []uint64) (leaves [][]byte) {
	from, to := indices[0], indices[len(indices)-1]+1
	if to-from != uint64(len(indices)) {
		return nil
	}
	// After an error, the caller meets it again when it reads the remaining leaves.
	_ = l.cfg.Storage.Leaves(from, max(from, min(to, l.Stats().Flushed)), func(_ uint64, leaf []byte) error {
		leaves = append(leaves, slices.Clone(leaf))
		return nil
	})
	return leaves
}
