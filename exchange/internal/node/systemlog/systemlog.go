// Package systemlog records on the ledger which systems may call a node, and keeps them within the department's signed
// list.
//
// A change takes effect at once, with or without a quorum. Its snapshot waits in a file until the ledger takes it, so
// that a system which came and went in the meantime is recorded too.
package systemlog

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/memo"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/durable"
)

const (
	flushEvery = 250 * time.Millisecond
	retryAfter = time.Minute // a change that the ledger refused
)

// A Log is one node's record of its calling systems. It is safe for concurrent use.
type Log struct {
	host  *host.Host
	noted chan struct{} // wakes Run

	lists memo.Table[listVersion, map[string]governance.System] // the verified lists of other departments

	mu      sync.Mutex
	loaded  bool
	pending []snapshot // oldest first
}

// New returns the log of a host. The host must be open by the first call of a method.
func New(h *host.Host) *Log { return &Log{host: h, noted: make(chan struct{}, 1)} }

func (l *Log) path() string { return host.PendingSystemsFile(l.host.Config) }

// Note queues the systems that are in effect now. It logs a failure, which must not keep a stolen token in use.
func (l *Log) Note(systems Filtered) {
	if err := l.note(systems); err != nil {
		l.host.Log.Warn("failed to queue a change of calling systems for the ledger", "err", err)
	}
}

func (l *Log) note(systems Filtered) error {
	snap, err := newSnapshot(systems.Admitted, l.host.ID.Keys.LocalTag, l.host.Clock())
	if err != nil {
		return err
	}
	snap.add(systems.standing...)
	snap.Narrowing = systems.narrowing
	l.mu.Lock()
	defer l.mu.Unlock()
	if last, queued := l.lastQueued(); queued && !snap.follows(last) {
		return nil
	}
	l.pending = append(l.pending, snap)
	select {
	case l.noted <- struct{}{}:
	default:
	}
	return l.save()
}

// lastQueued returns the newest snapshot that waits. The caller holds mu.
func (l *Log) lastQueued() (snapshot, bool) {
	if !l.loaded {
		l.loaded = true
		if err := l.load(); err != nil {
			l.host.Log.Warn("failed to read the queued changes of calling systems", "err", err)
		}
	}
	if len(l.pending) == 0 {
		return snapshot{}, false
	}
	return l.pending[len(l.pending)-1], true
}

// last returns the newest snapshot, whether it is queued or on the ledger. It needs no quorum.
func (l *Log) last() (snapshot, error) {
	l.mu.Lock()
	snap, queued := l.lastQueued()
	l.mu.Unlock()
	f := l.host.Ledger.AppliedFact(ledger.FactSystems, l.host.Config.Department)
	if queued || f == nil {
		return snap, nil
	}
	err := canon.Unmarshal(f.Content, &snap)
	return snap, err
}

// discard empties the queue. After a rollback, its snapshots would record revoked credentials as current.
func (l *Log) discard() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pending = nil
	return l.save()
}

func (l *Log) load() error {
	raw, err := os.ReadFile(l.path())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var pending []snapshot
	if err == nil {
		err = canon.Unmarshal(raw, &pending)
	}
	if err != nil {
		return exchange.Errorf("read %s: %w", l.path(), err)
	}
	l.pending = pending
	return nil
}

func (l *Log) save() error {
	raw, err := canon.Marshal(l.pending)
	if err != nil {
		return err
	}
	return durable.Replace(l.path(), 0o600, durable.Bytes(raw), nil)
}

// Run records queued changes until ctx ends, and calls started after the first attempt. Call it once the node has
// caught up with the leader.
func (l *Log) Run(ctx context.Context, started func()) {
	for started = sync.OnceFunc(started); ctx.Err() == nil; {
		pause := flushEvery
		if err := l.flush(ctx); ctx.Err() != nil {
			return
		} else if err != nil {
			pause = retryAfter
			l.host.Log.Warn("failed to record a change of calling systems", "err", err)
		}
		started()
		host.Sleep(ctx, pause)
		l.awaitPending(ctx)
	}
}

// awaitPending blocks while the queue is empty.
func (l *Log) awaitPending(ctx context.Context) {
	l.mu.Lock()
	empty := len(l.pending) == 0
	l.mu.Unlock()
	if empty {
		select {
		case <-l.noted:
		case <-ctx.Done():
		}
	}
}

// flush records the queued snapshots in order. It blocks while there is no quorum.
func (l *Log) flush(ctx context.Context) error {
	for {
		l.mu.Lock()
		queued := l.pending
		l.mu.Unlock()
		if len(queued) == 0 {
			return nil
		}
		if err := l.record(ctx, queued[0]); err != nil {
			return err
		}
		l.mu.Lock()
		l.pending = l.pending[1:]
		err := l.save()
		l.mu.Unlock()
		if err != nil {
			return err
		}
	}
}

// record appends a snapshot unless the ledger has the same systems.
func (l *Log) record(ctx context.Context, snap snapshot) error {
	version, err := l.version(ctx)
	if err != nil {
		return err
	}
	recorded, _, err := l.read(version)
	if err != nil || !snap.follows(recorded) {
		return err
	}
	content := canon.MustMarshal(snap)
	if len(content) > ledger.MaxContent {
		l.host.Log.Error("too many calling systems to record on the ledger", "systems", len(snap.Systems))
		return nil // a retry cannot succeed, and would hold up later changes
	}
	err = l.host.AppendFact(ctx, &ledger.FactChange{Type: ledger.FactSystems, Key: string(l.host.Config.Department),
		Action: ledger.Set, Content: content, Replaces: version})
	if err != nil {
		// An entry that this node sent before a crash can be committed after the version was read.
		if newest, readErr := l.version(ctx); readErr == nil && newest != version {
			return l.record(ctx, snap)
		}
	}
	return err
}

func (l *Log) version(ctx context.Context) (version uint64, err error) {
	err = l.host.Ledger.Read(ctx, func(v *ledger.View) error {
		version = v.Fact(ledger.FactSystems, string(l.host.Config.Department)).Ref().Version
		return nil
	})
	return version, err
}

// read returns a version of the department's snapshot and the version before it. Version 0 has no systems.
func (l *Log) read(version uint64) (snap snapshot, previous uint64, err error) {
	if version == 0 {
		return snap, 0, nil
	}
	raw, err := l.host.Ledger.Leaf(version - 1)
	if err != nil {
		return snap, 0, err
	}
	_, entry, err := ledger.DecodeLeaf(raw)
	if err == nil {
		err = canon.Unmarshal(entry.Fact.Content, &snap)
	}
	if err != nil {
		return snap, 0, fmt.Errorf("read the calling systems in entry %d: %w", version-1, err)
	}
	return snap, entry.Fact.Replaces, nil
}

// History returns the recorded changes, oldest first.
func (l *Log) History(ctx context.Context) (admin.SystemChanges, error) {
	l.mu.Lock()
	h := admin.SystemChanges{Changes: []admin.SystemChange{}, Pending: len(l.pending)}
	l.mu.Unlock()
	version, err := l.version(ctx)
	if err != nil {
		return h, err
	}
	snap, previous, err := l.read(version)
	for err == nil && version > 0 {
		later, index := snap, version-1
		version = previous
		snap, previous, err = l.read(version)
		for _, c := range slices.Backward(later.since(snap)) {
			c.Index = index
			h.Changes = append(h.Changes, c)
		}
	}
	slices.Reverse(h.Changes)
	return h, err
}
