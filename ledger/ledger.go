package ledger

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/merkle"
)

// A Replicator carries this department's frames to every node.
type Replicator interface {
	// Propose returns nil once the frame is committed. ErrNotProposed means that
	// nothing was handed on; any other error leaves the outcome open.
	Propose(ctx context.Context, frame []byte) error
}

// Config is what a Ledger needs.
type Config struct {
	Origin        string // of the ledger, names it in frames and checkpoints
	Self          exchange.Dept
	AuthorityCert []byte // DER, from the genesis file
	Engine        gm.Engine
	Second        gm.Engine // the other engine, for the second verdict
	// Signers returns the key of this department's signing certificate with the
	// fingerprint. The ledger asks by the certificate in force, so that a renewed one
	// is used from its own entry on. It must not call back.
	Signers func(cert gm.Digest) (SigningKey, bool)
	Storage Storage
	// Identify returns whose signing certificate der is and its key, or an error
	// when it does not chain to the root or was not valid at the time.
	Identify func(der []byte, at time.Time) (dept string, key gm.PublicKey, err error)
	Clock    func() time.Time
	Log      *slog.Logger
	// Verified is told of every leaf in order once its author's signature has been checked
	// here: of one at a time, but after a restart of the stored ones first, many at a time, while the ledger
	// already works. It may ask what was Erased and must not call back otherwise. It may be nil.
	Verified func(leaves []VerifiedLeaf)
	// Resume says which stored leaves Verified is told of after a start: those in again, which ascend and are below
	// next, and then all from next on. next must not exceed the stored size. If Resume is nil, all are told.
	Resume func() (again []uint64, next uint64)
	// Crash stops the process at a named point, in tests of crashes; nil elsewhere.
	Crash func(point string)
	// Evidence keeps fork files. Without it they are kept in memory alone.
	Evidence Evidence
	// OnRollback receives a checkpoint with this node's own cosignature that its storage lacks. It is called before
	// the cosignature is recorded, while Forgotten still accepts the checkpoint as proof. It may be nil.
	OnRollback func(note []byte)
	// OnCheckpoint is called after a new checkpoint is accepted. It must not block or call back, and may be nil.
	OnCheckpoint func()
	// CheckEntries may refuse a frame with a valid signature before this node proposes it. It may be nil.
	CheckEntries func([]Entry) error
	// BeforeAppend is called before Append or AppendAll sends an entry, and may refuse it. It may be nil.
	BeforeAppend func(Entry) error
	// Host is which of the department's hosts this is; the first if zero.
	Host Host
	// Passive reports whether this host is one of two and has not learnt its role yet, or is the standby. Its caller
	// then judges the department's cosignatures in place of OnRollback. It may be nil.
	Passive func() bool
}

// A Ledger is one node's replica: the state, the tree, what waits to be
// flushed, and the watermark up to which this node has itself verified who
// wrote what. It is safe for concurrent use.
type Ledger struct {
	cfg           Config
	members       contentCache[Member]
	idents        *Identities
	queue         chan *appending
	clocks        chan *appending // a clock entry or change of roles, which goes in front of the queue
	pending       atomic.Int64    // bytes of the entries in queue
	writers       writerGauge
	flushNow      signal // for flushLoop
	publishNow    signal // for PublishLoop
	requestNow    signal // for RequestLoop
	entriesWanted signal // for RequestLoop
	involved      involvement
	halt          chan struct{}
	stop          chan struct{}
	once          sync.Once
	wg            sync.WaitGroup

	flushedDaily dailyCounts // of the leaves on disk; only flush uses it

	vouched   vouched            // frames that this node has verified before they were proposed
	recording atomic.Pointer[ID] // see RecordCheckpoint

	keeping   sync.Mutex // one fork file at a time; taken before mu, never with cosigning
	settling  sync.Mutex // one settle at a time; taken before mu
	cosigning sync.Mutex // one cosignature at a time; taken before mu

	feeding sync.Mutex // one caller of Config.Verified at a time; never with mu
	feed    feed

	mu sync.RWMutex
	// mu protects what follows.
	state     *State
	tree      *merkle.Tree
	applied   uint64    // position in the replicated log
	unflushed time.Time // since when something applied is not on disk; zero when nothing is
	busy      map[Pressure]uint64
	leaves    []newLeaf              // not yet flushed; what is not verified is among them
	batches   []Position             // after each command since the last flush
	flushing  bool                   // a flush is under way
	verified  uint64                 // leaves below it are verified
	owed      []due                  // in ledger order; only settle removes any
	disputed  map[gm.Digest]struct{} // frames about which the engines disagree
	expected  map[ID][]*appending    // who waits for an entry of this department
	changed   chan struct{}          // closed and replaced whenever something above changes
	haltErr   error
	cosigned  cosignState
	wanted    uint64 // the largest checkpoint that somebody has waited for
	heads     heads
	witnesses map[exchange.Dept]witnessed
	opened    time.Time // this node's clock
	// clockOld is the witnessed time that had grown old when a frame was to be
	// written, Unix ms; -1 before the first.
	clockOld int64
	stats    Stats
}

// Stats is what a node's metrics show of its ledger.
type Stats struct {
	Size             uint64
	Applied          uint64 // position in the replicated log
	Verified         uint64
	Settled          uint64 // leaves below it are owed no second verdict here
	Flushed          uint64
	CosignedSize     uint64
	CosignedTime     time.Time // of the newest accepted checkpoint, this node's clock
	VerifyFailures   uint64
	EngineMismatches uint64
	Conflicts        uint64
	Busy             map[Pressure]uint64 // entries and frames refused, by what was full
	LateFrames       uint64              // committed and left out, because no quorum had witnessed their time
	Witnessed        time.Time           // zero before the first leaf
	RecordsLeft      int                 // authority records and cases that this department may still make today
	SplitViews       uint64              // cosigned heads that contradict this tree: a fork
	RefusedHeads     uint64              // heads that someone wanted cosigned and that contradict this tree
	Contradictions   uint64              // heads with a valid cosignature or more that contradict this tree or each other
	Forks            int                 // fork files kept
	Convicted        int                 // departments that they convict
	SetBacks         uint64              // own cosignatures that came back from others and were forgotten here
	Backdated        uint64              // entries that ledger time dates before their author wrote them
	GivenUp          uint64              // own entries that one and the same leader did not record in time
	Lagging          []exchange.Dept     // members whose cosignature the checkpoints have gone without for over a minute
	Halted           bool
}

// Open takes up the stored ledger: state and tree as they were flushed, all of it
// verified then. What that cannot see, Scrub does. The replicated log goes on
// behind AppliedIndex.
func Open(cfg Config) (*Ledger, error) {
	l := newLedger(cfg)
	if err := l.takeUp(); errors.Is(err, ErrTooOld) {
		return nil, err
	} else if err != nil {
		return nil, fmt.Errorf("read the stored ledger back: %w", err)
	}
	if err := l.openCosigned(); err != nil {
		return nil, err
	}
	if err := l.openForks(); err != nil {
		return nil, err
	}
	return l, nil
}

func newLedger(cfg Config) *Ledger {
	l := &Ledger{cfg: cfg, queue: make(chan *appending, maxPending), busy: map[Pressure]uint64{}, clocks: make(chan *appending, 1), clockOld: -1, halt: make(chan struct{}), stop: make(chan struct{}),
		disputed: map[gm.Digest]struct{}{}, expected: map[ID][]*appending{}, witnesses: map[exchange.Dept]witnessed{}, opened: cfg.Clock(), changed: make(chan struct{}),
		idents:   NewIdentities(cfg.Engine, cfg.Identify),
		flushNow: newSignal(), publishNow: newSignal(), requestNow: newSignal(), entriesWanted: newSignal()}
	l.involved.note(0, time.Now(), everybody)
	if l.cfg.Crash == nil {
		l.cfg.Crash = func(string) {}
	}
	return l
}

// takeUp reads the stored state back.
func (l *Ledger) takeUp() (err error) {
	disk := l.cfg.Storage
	at, err := disk.Position()
	if err != nil {
		return err
	}
	if l.state, err = loadState(l.cfg, at); err != nil {
		return err
	}
	l.flushedDaily = maps.Clone(l.state.rooms.daily)
	l.tree, err = merkle.Restore(l.cfg.Engine, disk, at.Leaves, func(index uint64) (gm.Digest, error) {
		b, err := disk.Leaf(index)
		return merkle.LeafHash(l.cfg.Engine, b), err
	})
	if err != nil {
		return err
	}
	l.applied, l.verified, l.stats.Flushed = at.Applied, at.Leaves, at.Leaves
	return disk.Records(TableDisputed, func(key, _ []byte) error {
		l.disputed[gm.Digest(key)] = struct{}{}
		return nil
	})
}

// Start begins to verify, flush and carry this department's entries to the
// other nodes through r.
func (l *Ledger) Start(r Replicator) {
	stored := l.stats.Flushed
	l.wg.Go(l.verifyLoop)
	l.wg.Go(func() { l.feedLoop(stored) })
	l.wg.Go(l.flushLoop)
	l.wg.Go(func() { l.appendLoop(r) })
}

// Close stops the ledger's work and flushes what was applied. It may be called
// again; nothing may be applied any more.
func (l *Ledger) Close() error {
	l.once.Do(func() { close(l.stop) })
	l.wg.Wait()
	if l.Halted() != nil {
		return nil // the last flush may be what halted it
	}
	l.settle(l.Verified())
	return l.flush()
}

// ApplyBatch takes one command of the replicated log; the replica calls it in
// order, once for each position, and nobody changes cmd any more. It blocks while too much waits to be verified and
// flushed. An error means that this node must stop.
func (l *Ledger) ApplyBatch(raftIndex uint64, cmd []byte) error {
	batch, frames, err := parseBatch(l.cfg.Engine, cmd, l.vouched.frame)
	if err != nil {
		return l.haltWith(err)
	}
	// How the wait ends does not matter here: what halted is asked below.
	_ = l.waitFor(context.Background(), func() bool { return len(l.leaves) < maxBehind })
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.haltErr != nil {
		return l.haltErr
	}
	if raftIndex <= l.applied {
		return nil
	}
	leaves, late := l.state.apply(batch, frames)
	if err := l.state.failure(); err != nil {
		return l.haltLocked(err)
	}
	l.stats.LateFrames += uint64(late)
	l.place(leaves)
	l.applied = raftIndex
	l.batches = append(l.batches, l.position())
	l.wake()
	return nil
}

// place puts what the state has taken into the tree and in line to be verified
// and flushed. The caller holds mu.
func (l *Ledger) place(leaves []newLeaf) {
	for i := range leaves {
		leaves[i].hash = merkle.LeafHash(l.cfg.Engine, leaves[i].bytes)
		l.tree.Append(leaves[i].hash)
		l.arrived(leaves[i].entry)
	}
	l.noteParties(leaves)
	l.leaves = append(l.leaves, leaves...)
	if l.unflushed.IsZero() && len(l.leaves) > 0 {
		l.unflushed = time.Now() // a duration is measured, not a time told
	}
}

// AppliedIndex returns the position in the replicated log that was last applied
// here and, after a restart, is on disk.
func (l *Ledger) AppliedIndex() uint64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.applied
}

// Size returns the number of leaves applied here.
func (l *Ledger) Size() uint64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.state.size
}

// now is this node's clock, or ledger time where that is ahead of it: what a
// slow clock must not stretch. The caller holds mu.
func (l *Ledger) now() time.Time {
	now := l.cfg.Clock()
	if at := time.UnixMilli(l.state.time); now.Before(at) {
		return at
	}
	return now
}

// Now is the later of this node's clock and ledger time. A right to read ends by it.
func (l *Ledger) Now() time.Time {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.now()
}

// Past is the earlier of this node's clock and ledger time, which stands still while nothing is appended. What has
// ended by it has ended, even if this node's clock has jumped ahead.
func (l *Ledger) Past() time.Time {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return time.UnixMilli(min(l.cfg.Clock().UnixMilli(), l.state.time))
}

// Origin names the ledger.
func (l *Ledger) Origin() string { return l.cfg.Origin }

// Stats returns a copy of the ledger's figures.
func (l *Ledger) Stats() Stats {
	l.mu.RLock()
	defer l.mu.RUnlock()
	s := l.stats
	s.Size, s.Applied, s.Verified, s.Settled, s.Halted = l.state.size, l.applied, l.verified, l.settled(), l.haltErr != nil
	s.Busy, s.Lagging = maps.Clone(l.busy), l.lagging()
	s.Forks, s.Convicted = len(l.heads.forks), l.heads.convicted()
	s.CosignedSize, s.CosignedTime = l.cosigned.size, l.cosigned.at
	s.RecordsLeft = (&View{state: l.state, now: l.now()}).RecordsLeft(l.cfg.Self)
	if l.state.size > 0 {
		s.Witnessed = time.UnixMilli(l.state.witnessed).UTC()
	}
	return s
}

// Fatal is closed when the ledger has halted; Halted then says why.
func (l *Ledger) Fatal() <-chan struct{} { return l.halt }

// Halted returns why the ledger halted, or nil.
func (l *Ledger) Halted() error {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.haltErr
}

func (l *Ledger) haltWith(cause error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.haltLocked(cause)
}

// haltLocked keeps the first cause. The caller holds mu.
func (l *Ledger) haltLocked(cause error) error {
	select {
	case <-l.stop: // at its end already; who still asks may find the storage closed
		return errors.Join(ErrHalted, cause)
	default:
	}
	if l.haltErr == nil {
		l.haltErr = errors.Join(ErrHalted, cause)
		l.cfg.Log.Error("ledger halted: this node releases and cosigns nothing more", "err", cause)
		close(l.halt)
		l.wake()
	}
	return l.haltErr
}

// wake tells everyone who waits that something has changed. The caller holds mu.
func (l *Ledger) wake() {
	close(l.changed)
	l.changed = make(chan struct{})
}
