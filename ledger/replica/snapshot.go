package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// A snapshot is the ledger's manifest, a few hundred bytes: what it describes is on
// this node's own disk before the raft log in front of it goes, and another node
// fetches it by itself before it takes the snapshot.

// maxManifest bounds a manifest that another node sends, in bytes.
const maxManifest = 64 << 10

// errBehind tells a leader that its snapshot is not taken yet: this node fetches
// what it describes. The leader sends it again.
var errBehind = errors.New("this node fetches the ledger up to the snapshot first")

// snapshots is raft's store of snapshot files with what the guard must know of it.
type snapshots struct {
	*raft.FileSnapshotStore
	kept  *atomic.Uint64 // highest position of which a snapshot is durable
	count *counters
	fault *fault
	crash func(point string)

	boundary atomic.Pointer[raft.Log] // of the newest durable snapshot; see boundaryLog
}

// openSnapshots opens the snapshots below dir and returns the newest, or nil.
func openSnapshots(dir string, log hclog.Logger, kept *atomic.Uint64, c *counters, f *fault, crash func(string)) (*snapshots, *raft.SnapshotMeta, error) {
	store, err := raft.NewFileSnapshotStoreWithLogger(dir, 2, log)
	if err != nil {
		return nil, nil, fmt.Errorf("open the raft snapshots: %w", err)
	}
	s := &snapshots{FileSnapshotStore: store, kept: kept, count: c, fault: f, crash: crash}
	list, err := store.List()
	if err != nil || len(list) == 0 {
		return s, nil, err
	}
	kept.Store(list[0].Index)
	s.boundary.Store(boundaryEntry(list[0].Index, list[0].Term))
	return s, list[0], nil
}

// manifest reads a snapshot.
func (s *snapshots) manifest(id string) (b []byte, err error) {
	_, r, err := s.Open(id)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	return readManifest(r)
}

func readManifest(r io.Reader) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(r, maxManifest+1))
	if err == nil && len(b) > maxManifest {
		err = fmt.Errorf("%w: a manifest over %d bytes", errRPC, maxManifest)
	}
	return b, err
}

// Create implements raft.SnapshotStore.
func (s *snapshots) Create(v raft.SnapshotVersion, index, term uint64, c raft.Configuration, at uint64, t raft.Transport) (raft.SnapshotSink, error) {
	if err := s.fault.get(); err != nil {
		return nil, err
	}
	to, err := s.FileSnapshotStore.Create(v, index, term, c, at, t)
	if err != nil {
		return nil, s.fault.set(fmt.Errorf("snapshot: %w: %w", errDisk, err))
	}
	return &snapshotSink{to, s, index, term}, nil
}

// snapshotSink is a snapshot that is being written.
type snapshotSink struct {
	raft.SnapshotSink
	store *snapshots
	index uint64
	term  uint64
}

// Write implements io.Writer.
func (k *snapshotSink) Write(b []byte) (int, error) {
	n, err := k.SnapshotSink.Write(b)
	if err != nil {
		err = k.store.fault.set(fmt.Errorf("snapshot: %w: %w", errDisk, err))
	}
	return n, err
}

// Close makes the snapshot durable; from then on the log in front of it may go.
func (k *snapshotSink) Close() error {
	k.store.crash("snapshot-before-close")
	if err := k.SnapshotSink.Close(); err != nil {
		return k.store.fault.set(fmt.Errorf("snapshot: %w: %w", errDisk, err))
	}
	k.store.crash("snapshot-after-close")
	k.store.count.snapshots.Add(1)
	if k.index >= k.store.kept.Load() {
		k.store.kept.Store(k.index)
		k.store.boundary.Store(boundaryEntry(k.index, k.term))
	}
	return nil
}

// flushWithin bounds how long a snapshot waits for the ledger's disk.
const flushWithin = time.Minute

// taken is a snapshot that raft has asked for.
type taken struct {
	applier  Applier
	manifest []byte
	applied  uint64
	done     <-chan struct{}
}

// Persist implements raft.FSMSnapshot: it waits until the ledger has on disk what
// the manifest describes.
func (t taken) Persist(to raft.SnapshotSink) error {
	ctx, cancel := context.WithTimeout(context.Background(), flushWithin)
	defer cancel()
	go func() {
		select {
		case <-t.done:
			cancel()
		case <-ctx.Done():
		}
	}()
	if err := t.applier.AwaitFlushed(ctx, t.applied); err != nil {
		return err
	}
	_, err := to.Write(t.manifest)
	return err
}

// Release implements raft.FSMSnapshot.
func (taken) Release() {}

// Snapshot implements raft.FSM; what has been applied does not change meanwhile.
func (m *fsm) Snapshot() (raft.FSMSnapshot, error) {
	b, err := m.applier.Manifest()
	return taken{m.applier, b, m.applier.AppliedIndex(), m.done}, err
}

// Restore implements raft.FSM. The ledger has what the snapshot describes since
// before raft was handed it; only now that the snapshot is durable does it go on from
// there, or a crash in between would leave a ledger that is ahead of its log.
func (m *fsm) Restore(from io.ReadCloser) error {
	b, err := readManifest(from)
	if err = errors.Join(err, from.Close()); err != nil {
		return err
	}
	if err := m.applier.TakeUp(b); err != nil {
		return m.fault.set(fmt.Errorf("take up a snapshot: %w", err))
	}
	m.delivered.Store(max(m.delivered.Load(), m.applier.AppliedIndex()))
	return nil
}

// arriving looks at a snapshot that dept sends. It is for raft once the ledger here
// has what it describes; until then that is fetched, one snapshot at a time, and
// the leader asked to come again.
func (r *Replica) arriving(dept exchange.Dept, rpc *raft.RPC) error {
	b, err := readManifest(rpc.Reader)
	if err != nil {
		return err
	}
	if !r.started.Load() {
		return errBehind
	}
	if leader := r.Leader(); leader != dept {
		return fmt.Errorf("%w: a snapshot from %s, who does not lead", errRPC, dept)
	}
	rpc.Reader = bytes.NewReader(b)
	ok, err := r.applier.Reached(b)
	if ok || err != nil {
		return err
	}
	if r.fetching.CompareAndSwap(false, true) {
		r.workers.Go(func() {
			defer r.fetching.Store(false)
			r.fetch(dept, b)
		})
	}
	return errBehind
}

func (r *Replica) fetch(dept exchange.Dept, manifest []byte) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		select {
		case <-r.done:
			cancel()
		case <-r.fault.tripped:
			cancel()
		case <-ctx.Done():
		}
	}()
	err := r.cfg.CatchUp(ctx, dept, manifest)
	switch {
	case err == nil:
		r.count.fetched.Add(1)
	case ctx.Err() == nil:
		r.cfg.Log.Warn("the ledger was not fetched: the leader will offer its snapshot again", "leader", string(dept), "err", err)
	}
}
