package ledger

import (
	"context"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
)

// An applied entry stays in memory alone until flushEvery has passed, flushLeaves have gathered, or somebody waits
// for the disk. The replicated log is the write-ahead log: what is lost here is applied again.
const (
	flushEvery  = roundEvery
	flushLeaves = 4096
)

func (l *Ledger) flushLoop() {
	tick := onWholeSecond(flushEvery)
	var previous uint64 // the watermark at the previous tick
	flushed := time.Now()
	for {
		select {
		case <-l.stop:
			return
		case <-tick:
			tick = onWholeSecond(flushEvery)
			l.settle(previous) // newer frames are left to the next cosignature, so that it and the flush share a verdict
			previous = l.Verified()
			if time.Since(flushed) < bystanderFlushEvery-flushEvery/2 && l.Bystander(l.cfg.Self) {
				l.postponeFlush()
				continue
			}
		case <-l.flushNow:
			l.settle(l.Verified())
		}
		flushed = time.Now()
		if err := l.flush(); err != nil {
			l.haltWith(fmt.Errorf("flush: %w", err))
			return
		}
	}
}

// postponeFlush keeps a flush that was skipped on purpose from counting as a slow disk.
func (l *Ledger) postponeFlush() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.unflushed.IsZero() {
		l.unflushed = time.Now()
	}
}

// awaitFlush is waitFor for a condition that a flush brings about. It has the ledger flush at once.
func (l *Ledger) awaitFlush(ctx context.Context, cond func() bool) error {
	return l.waitFor(ctx, func() bool {
		if cond() {
			return true
		}
		l.flushNow.raise()
		return false
	})
}

// awaitStored blocks until size leaves are on disk or ctx ends.
func (l *Ledger) awaitStored(ctx context.Context, size uint64) error {
	return l.awaitFlush(ctx, func() bool { return l.stats.Flushed >= size })
}

// flush writes the commands of which every leaf is verified, by both engines where
// that is due here: what is on disk need not be verified again, and no state there
// rests on what was not.
func (l *Ledger) flush() error {
	l.mu.Lock()
	out, batch, ok := l.verifiedBatches()
	if l.flushing = ok; !ok {
		l.mu.Unlock()
		return nil
	}
	for _, n := range batch {
		if _, disputed := l.disputed[n.leaf.Frame]; disputed && n.frame != nil {
			out.Records = append(out.Records, Record{Table: TableDisputed, Key: n.leaf.Frame[:]})
		}
	}
	l.mu.Unlock()
	started := time.Now() // what is not in this transaction came later
	for _, n := range batch {
		out.Leaves = append(out.Leaves, n.bytes)
		if n.frame != nil {
			out.Frames[n.leaf.Frame] = n.frame.record
		}
	}
	l.flushedDaily.addLeaves(batch)
	out.Records = append(append(out.Records, records(batch)...), l.flushedDaily.record(out.Position.Leaves))
	out.Tiles = l.tree.Complete(out.Position.Leaves)
	l.cfg.Crash("ledger-before-flush")
	if err := l.cfg.Storage.Flush(out); err != nil {
		return err
	}
	l.cfg.Crash("ledger-after-flush")
	l.mu.Lock()
	defer l.mu.Unlock()
	l.flushing = false
	l.state.forget(batch)
	l.tree.Stored(out.Position.Leaves)
	clear(batch) // the array lives on behind what was applied meanwhile
	l.leaves = l.leaves[len(batch):]
	l.stats.Flushed = out.Position.Leaves
	if l.unflushed = started; len(l.leaves) == 0 {
		l.unflushed = time.Time{}
	}
	l.wake()
	return nil
}

// verifiedBatches takes the commands that may be flushed out of batches and
// returns their leaves. The caller holds mu.
func (l *Ledger) verifiedBatches() (f Flush, leaves []newLeaf, ok bool) {
	n := 0
	for l.haltErr == nil && n < len(l.batches) && l.batches[n].Leaves <= l.settled() {
		n++
	}
	if n == 0 {
		return f, nil, false
	}
	f = Flush{Position: l.batches[n-1], First: l.state.size - uint64(len(l.leaves)), Frames: map[gm.Digest]FrameRecord{}}
	l.batches = l.batches[n:]
	return f, l.leaves[:f.Position.Leaves-f.First], true
}
