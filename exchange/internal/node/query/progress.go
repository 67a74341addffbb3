package query

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger/index"
)

const (
	// saveAfter is how many entries a start after a kill may have to handle again, plus those of savePause.
	saveAfter = 16_384
	// saveAfterBuilding replaces saveAfter during a build. A save writes all of the misuse rules' state.
	saveAfterBuilding = 32 * saveAfter
	// savePause is the least time between two saves, and how long an erased detail may stay in a subscriber's state.
	savePause = 5 * time.Second

	rebuildCheck = time.Second
	// rebuildPause is the least time between the end of a rebuild and the next, so that a bad disk does not keep the
	// node busy.
	rebuildPause = time.Minute

	sealPurpose = "search index"
)

// saved is the state that is committed with the index.
type saved struct {
	Progress host.Progress
	Root     gm.Digest // of the tree of Progress.Next entries
	// Unreachable has the pruned shards whose archive was missing when the index was built, each with the number of
	// entries that the node had kept.
	Unreachable map[uint64]uint64
}

// progress is how far the index and the ledger's subscribers are on disk.
type progress struct {
	erased atomic.Uint64 // behind the latest entry that erased one of this department's details
	failed atomic.Bool   // a write must be repeated

	mu          sync.Mutex // serializes saving and resuming, and protects what follows
	loaded      []byte     // the stored state, until the subscribers have it
	opened      uint64     // the ledger's size at the start
	resumed     bool
	unreachable map[uint64]uint64
	next        uint64 // of the stored progress
	seen        uint64 // the stored states include the entries before it
}

func (l *Ledger) loadIndex() (err error) {
	h := l.host
	l.index, l.progress.loaded, err = index.Load(index.Config{
		Dir: host.IndexDir(h.Config), Engine: h.ID.Engine, Ledger: h.Ledger,
		Seal: func(plain []byte) ([]byte, error) { return h.ID.Keys.SealLocal(sealPurpose, nil, plain) },
		Unseal: func(sealed []byte) ([]byte, error) {
			plain, err := h.ID.Keys.OpenLocal(sealPurpose, nil, sealed)
			if errors.Is(err, keyring.ErrSealed) {
				err = fmt.Errorf("%w, or its key is lost", index.ErrDamaged)
			}
			return plain, err
		}})
	if err != nil {
		return err
	}
	l.progress.opened, h.Subscribers.Resume = h.Ledger.Stats().Flushed, l.resume
	h.OnClose("search index", func(context.Context) error { l.trySave(); return nil })
	return nil
}

// resume is ledger.Config.Resume. If the stored index cannot be continued, it empties it and asks for all entries.
func (l *Ledger) resume() (again []uint64, next uint64) {
	p := &l.progress
	p.mu.Lock()
	defer p.mu.Unlock()
	state, problem := p.loaded, l.index.Damaged()
	p.loaded, p.resumed, p.unreachable, p.next, p.seen = nil, true, l.unreachableShards(), 0, 0
	if problem == nil && state == nil {
		return nil, 0
	}
	if problem == nil {
		var from host.Progress
		if from, problem = l.restore(state, p.unreachable); problem == nil {
			p.next, p.seen = from.Next, from.Next
			return from.Again, from.Next
		}
	}
	if l.index.Damaged() != nil {
		l.host.Log.Warn("rebuilding the damaged search index", "err", problem)
	} else {
		l.host.Log.Info("rebuilding the search index", "reason", problem)
	}
	l.indexed.Store(0)
	l.host.Subscribers.Rewind()
	if err := l.index.Reset(); err != nil {
		l.host.Fail(fmt.Errorf("delete the search index in %s: %w", host.IndexDir(l.host.Config), err))
	}
	return nil, 0
}

// restore checks a stored state against the ledger, and hands it to the subscribers.
func (l *Ledger) restore(state []byte, unreachable map[uint64]uint64) (host.Progress, error) {
	var s saved
	if err := gob.NewDecoder(bytes.NewReader(state)).Decode(&s); err != nil {
		return s.Progress, fmt.Errorf("decode its state: %w", err)
	}
	if size := l.progress.opened; s.Progress.Next > size { // an older database may lack the entries' effects
		return s.Progress, fmt.Errorf("it has %d entries, and the ledger %d", s.Progress.Next, size)
	}
	switch root, err := l.host.Ledger.Root(s.Progress.Next); {
	case err != nil:
		return s.Progress, err
	case root != s.Root:
		return s.Progress, errors.New("it was built from other entries than the ledger has")
	case !maps.Equal(s.Unreachable, unreachable) || len(unreachable) == 0 && l.index.Missing().Entries > 0:
		return s.Progress, errors.New("other archived shards are readable than when it was built")
	}
	return s.Progress, l.host.Subscribers.Restore(s.Progress)
}

func (l *Ledger) unreachableShards() map[uint64]uint64 {
	shards, archive := map[uint64]uint64{}, l.host.Store.Archive()
	defer archive.Close()
	for _, s := range l.host.Store.Shards() {
		if s.Kept == s.Next-s.First {
			continue
		}
		if _, err := archive.Describe(s.Number); err != nil {
			shards[s.Number] = s.Kept
		}
	}
	return shards
}

// save commits the index with the subscribers' progress, as far as the ledger itself is on disk.
func (l *Ledger) save() error {
	h, p := l.host, &l.progress
	p.mu.Lock()
	defer p.mu.Unlock()
	seen := h.Subscribers.Delivered()
	next := min(seen, h.Ledger.Stats().Flushed)
	// The kept entries must have come again, and the index can only end with a row.
	missing := l.index.Missing()
	if !p.resumed || next < max(p.next, 1) || missing.Entries > 0 && missing.Last+1 >= next {
		return nil
	}
	s, state := saved{Unreachable: p.unreachable}, bytes.Buffer{}
	var err error
	if s.Progress, err = h.Subscribers.Save(next); err != nil {
		return err
	}
	if s.Root, err = h.Ledger.Root(next); err != nil {
		return err
	}
	if err := gob.NewEncoder(&state).Encode(s); err != nil {
		return err
	}
	if err := l.index.Commit(next, state.Bytes()); err != nil {
		return err
	}
	p.next, p.seen = next, seen
	return nil
}

// trySave logs a failure. It loses nothing: the next start has more entries to handle again.
func (l *Ledger) trySave() {
	l.progress.failed.Store(false)
	if err := l.save(); err != nil && l.index.Damaged() == nil {
		l.host.Log.Warn("failed to save the search index", "err", err)
		l.progress.failed.Store(true)
	}
}

func (p *progress) saveDue(delivered uint64, building bool) bool {
	after := uint64(saveAfter)
	if building {
		after = saveAfterBuilding
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.failed.Load() || p.erased.Load() > p.seen || delivered >= p.next+after
}

// MaintainIndex saves the index, rebuilds it when it is damaged and logs how far a build is, until ctx ends.
func (l *Ledger) MaintainIndex(ctx context.Context) {
	var rebuilder sync.WaitGroup
	defer rebuilder.Wait()
	rebuilder.Go(func() {
		for ; ctx.Err() == nil; jobs.Rest(ctx, rebuildCheck, nil) {
			if l.index.Damaged() == nil {
				continue
			}
			if l.host.Ledger.Refeed(ctx) {
				host.Sleep(ctx, rebuildPause)
			}
		}
	})
	building := false
	for jobs.Rest(ctx, savePause, nil); ctx.Err() == nil; jobs.Rest(ctx, savePause, nil) {
		lag, of := l.IndexLag()
		if lag > 0 {
			l.host.Log.Info("building the search index; searches are unavailable until it is complete",
				"indexed", of-lag, "entries", of)
		} else if building {
			l.host.Log.Info("the search index is complete", "entries", of)
		}
		if building = lag > 0; l.progress.saveDue(l.host.Subscribers.Delivered(), building) {
			l.trySave()
		}
	}
}
