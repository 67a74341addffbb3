package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"

	"xinqiao/exchange"
)

// Errors of Open.
var (
	// errConfig: the configuration cannot make a replica.
	errConfig = errors.New("replica configuration")
	// ErrLocked: another process uses the directory.
	ErrLocked = errors.New("replica directory is in use")
	// ErrLogBehind: the raft log ends before what the ledger has applied. A part
	// of it was lost or rolled back, so this node must not vote with it.
	ErrLogBehind = errors.New("raft log is behind the ledger")
	// ErrLedgerBehind: the ledger lacks what the raft log has given up because of a
	// snapshot: the ledger was replaced by an older copy. Remove the replica's
	// directory as well, and join again as a new replica.
	ErrLedgerBehind = errors.New("the ledger is behind the raft snapshot: it is an older copy, join again as a new replica")
)

// An Applier takes committed commands in order; *ledger.Ledger is one.
type Applier interface {
	// ApplyBatch takes the command at a position of the log. Positions rise. An
	// error means that this node must stop.
	ApplyBatch(raftIndex uint64, batch []byte) error
	// AppliedIndex returns the position last taken; after a restart, the last
	// durable one. It is zero for an empty ledger.
	AppliedIndex() uint64
	// Manifest describes what has been taken, in at most 64 KiB.
	Manifest() ([]byte, error)
	// AwaitFlushed blocks until what was taken up to a position is durable.
	AwaitFlushed(ctx context.Context, raftIndex uint64) error
	// Reached reports whether all that a manifest describes is here and durable. An
	// error is for a manifest that contradicts what is here.
	Reached(manifest []byte) (bool, error)
	// TakeUp has positions go on behind a manifest that was reached.
	TakeUp(manifest []byte) error
}

// A Forwarder carries a frame to the leader's node; exchange/internal/peer is one.
type Forwarder interface {
	// Forward returns nil once the leader says that the frame is committed,
	// ledger.ErrNotProposed when it certainly was not handed on, and anything
	// else when that is not known.
	Forward(ctx context.Context, leader exchange.Dept, frame []byte) error
}

// Dial opens an authenticated connection to dept's raft address. The
// connection's other end must be dept, or Dial fails. It has to bound its time
// itself.
type Dial func(ctx context.Context, addr string, dept exchange.Dept) (net.Conn, error)

// A Peer is one department's node as the raft configuration knows it.
type Peer struct {
	Dept  exchange.Dept
	Addr  string // host:port
	Voter bool
}

// Config is what a Replica needs. Every func must be given.
type Config struct {
	Self exchange.Dept // see ServerID
	Dir  string        // holds the raft log and this node's votes; never copied from another node
	// HighWater is a file outside Dir, and best on another volume, in which the replica notes how far it has got. It
	// may be empty.
	HighWater string
	// Locate returns the address at which to dial a department now. If it is nil, Members and Voters decide.
	Locate func(exchange.Dept) (addr string, ok bool)

	// Voters is the first configuration, from the genesis file: the same on every
	// node. A node that is in it bootstraps when it has no log yet.
	Voters []Peer
	// Genesis holds the frames that the first leader proposes to an empty ledger,
	// as one command.
	Genesis [][]byte
	// Members returns the members that signed member entries name, empty while
	// the ledger is. The leader makes the raft configuration follow it.
	Members func() []Peer
	// Met returns voters that the authority has signed and that Members lacks, because
	// the ledger here is not that far. They are heard; nothing else follows from it. It
	// may be nil.
	Met func() []Peer
	// CaughtUp reports whether dept's node has shown that it has the whole ledger.
	// The leader gives a vote to nobody else.
	CaughtUp func(dept exchange.Dept) bool
	// Bystander reports whether a member's entries may wait for most of a Heartbeat. It must be false for a member that
	// is to vote. It may be nil.
	Bystander func(dept exchange.Dept) bool
	// Observer reports whether a member neither votes nor cosigns, and so has a longer Heartbeat. It may be nil. See
	// UpdateTimeout.
	Observer func(dept exchange.Dept) bool
	// Check refuses a frame that must not enter the log: malformed, or not signed
	// by a member. What does not parse halts every node that applies it, so the
	// leader asks first. It is called concurrently.
	Check func(frame []byte) error
	// CatchUp fetches what the manifest of leader's snapshot describes, from whatever
	// node has it, and returns when the Applier has reached it or ctx ended.
	CatchUp func(ctx context.Context, leader exchange.Dept, manifest []byte) error
	// KeepLog is how many entries of the raft log stay for nodes that are behind;
	// 16384 when zero. A snapshot is taken when twice as many are there.
	KeepLog uint64
	// PeerOf returns whose connection the listener has accepted.
	PeerOf func(net.Conn) (exchange.Dept, bool)

	// Forgotten says that there is proof that this node once knew more than its disk
	// holds; see ErrForgotten.
	Forgotten bool
	// Passive says that the proof may come from the department's other host. It then only keeps this node out of
	// elections until it has caught up, and is not stored.
	Passive bool
	// BeforeVote is called before Raft sees a candidate's request for a vote or a pre-vote. An error refuses the
	// request. While it runs, only that candidate's messages wait. It may be nil.
	BeforeVote func(candidate exchange.Dept) error
	// Recovered reports whether the order of a recovery has taken effect on the
	// ledger, and fails when the ledger is not the one that it goes on from. It may be
	// nil where nothing recovers.
	Recovered func(order []byte) (bool, error)

	Clock func() time.Time
	Log   *slog.Logger
	// Heartbeat is how long a follower waits for its leader; one second when
	// zero and never less, because heartbeats wait behind disk writes here.
	Heartbeat time.Duration
	// Crash is called at named points and may end or delay the process there, in
	// tests of faults; nil elsewhere.
	Crash func(point string)
}

// Replica is this node's part in consensus. It is safe for concurrent use.
type Replica struct {
	cfg     Config
	applier Applier
	forward Forwarder
	dial    Dial

	raft  *raft.Raft // set once started is
	fsm   *fsm
	log   *wal.WAL
	net   *network
	lock  *os.File
	fault *fault
	count counters

	queue   chan *pending
	queued  atomic.Int64  // bytes waiting in queue
	done    chan struct{} // closed by close
	once    sync.Once
	workers sync.WaitGroup

	latency  writeLatency
	mute     mute
	fetching atomic.Bool // the ledger is being fetched up to a snapshot
	yielded  time.Time   // when this node last handed over for its disk; the leader's duties alone use it

	preparedTerm atomic.Uint64 // the newest term in which this node led and had applied all earlier terms

	mu      sync.Mutex
	started atomic.Bool
	leading atomic.Bool // this node leads and the ledger has its genesis; written under mu
}

// Open starts a replica in cfg.Dir on connections from l and to addresses that
// dial reaches. It owns l from now on. The log goes on behind a's AppliedIndex.
func Open(cfg Config, a Applier, f Forwarder, l net.Listener, dial Dial) (*Replica, error) {
	if cfg.Heartbeat == 0 {
		cfg.Heartbeat = time.Second
	}
	if cfg.KeepLog == 0 {
		cfg.KeepLog = keepLog
	}
	if cfg.Crash == nil {
		cfg.Crash = func(string) {}
	}
	if cfg.Met == nil {
		cfg.Met = func() []Peer { return nil }
	}
	if cfg.Locate == nil {
		cfg.Locate = cfg.listedAddress
	}
	if cfg.Recovered == nil {
		cfg.Recovered = func([]byte) (bool, error) { return false, nil }
	}
	if err := cfg.check(); err != nil {
		return nil, err
	}
	if a == nil || f == nil || l == nil || dial == nil {
		return nil, fmt.Errorf("%w: applier, forwarder, listener and dial must be given", errConfig)
	}
	r := &Replica{cfg: cfg, applier: a, forward: f, fault: newFault(), queue: make(chan *pending, maxQueue), done: make(chan struct{})}
	r.dial = dial
	outages := newOutages(cfg.Log)
	logger := newRaftLogger(cfg.Log, outages)
	st, err := r.openStores(logger)
	if err != nil {
		r.closeStores()
		return nil, err
	}
	r.net = newNetwork(netConfig{Addr: string(cfg.Self), Resolver: byDepartment{},
		Listener: l, Dial: r.dialer(dial), PeerOf: cfg.PeerOf, Voter: r.isVoter, Arriving: r.arriving,
		Logger: logger, Log: cfg.Log, Count: &r.count, Stopping: r.done, Mute: &r.mute, Heartbeat: cfg.Heartbeat,
		BeforeVote: cfg.BeforeVote, Bystander: cfg.Bystander, Observer: cfg.Observer, Outages: outages})
	notify := make(chan bool, 16)
	rc := raftConfig(cfg, logger, notify)
	if err := r.start(rc, st); err != nil {
		r.net.Close()
		r.closeStores()
		return nil, err
	}
	r.workers.Go(r.proposeLoop)
	r.workers.Go(func() { r.leadLoop(notify) })
	r.workers.Go(r.watchFault)
	r.workers.Go(r.rejoinLoop)
	if cfg.HighWater != "" {
		r.workers.Go(func() { r.highWaterLoop(st.votes) })
	}
	return r, nil
}

func (c Config) check() error {
	var missing []string
	need := func(ok bool, name string) {
		if !ok {
			missing = append(missing, name)
		}
	}
	need(departmentOf(c.Self).Valid(), "Self")
	need(c.Dir != "", "Dir")
	need(c.Members != nil, "Members")
	need(c.CaughtUp != nil, "CaughtUp")
	need(c.Check != nil, "Check")
	need(c.CatchUp != nil, "CatchUp")
	need(c.PeerOf != nil, "PeerOf")
	need(c.Clock != nil, "Clock")
	need(c.Log != nil, "Log")
	need(c.Heartbeat >= time.Second, "Heartbeat of at least 1s")
	seen := map[string]bool{}
	for _, v := range c.Voters {
		need(v.Dept.Valid() && v.Addr != "" && !seen[string(v.Dept)] && !seen[v.Addr], "Voters with distinct names and addresses")
		seen[string(v.Dept)], seen[v.Addr] = true, true
	}
	if len(missing) > 0 {
		return fmt.Errorf("%w: want %s", errConfig, strings.Join(missing, ", "))
	}
	return nil
}

// raftConfig states every setting of the library that matters here.
func raftConfig(cfg Config, logger hclog.Logger, notify chan<- bool) *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(cfg.Self)
	c.HeartbeatTimeout = cfg.Heartbeat
	c.ElectionTimeout = cfg.Heartbeat
	// A leader without responses steps down after this. It is the longest allowed, since safety rests on AwaitLease.
	c.LeaderLeaseTimeout = cfg.Heartbeat
	c.CommitTimeout = 500 * time.Millisecond // each follower gets a message that often, work or no work; of commits it hears at once
	c.MaxAppendEntries = 32                  // entries are batches: see DESIGN.md
	c.BatchApplyCh = true
	c.ShutdownOnRemove = true
	c.NoSnapshotRestoreOnStart = true
	c.NoLegacyTelemetry = true
	c.TrailingLogs = cfg.KeepLog
	c.SnapshotThreshold = cfg.KeepLog
	c.SnapshotInterval = snapshotEvery
	c.NotifyCh = notify
	c.Logger = logger
	return c
}

// keepLog is Config.KeepLog: some minutes of a busy ledger, read once at a start.
const keepLog = 16384

// snapshotEvery is how often, within a factor of two, raft looks whether a snapshot
// is due.
const snapshotEvery = 2 * time.Second

// stores are what raft keeps on disk.
type stores struct {
	votes     *stable
	logs      raft.LogStore
	snapshots *snapshots
	newest    *raft.SnapshotMeta // nil before the first
}

// openStores locks the directory and opens what is in it.
func (r *Replica) openStores(logger hclog.Logger) (s stores, err error) {
	dir := filepath.Join(r.cfg.Dir, "log")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return s, fmt.Errorf("make the replica's directory: %w", err)
	}
	if r.lock, err = lockDir(r.cfg.Dir); err != nil {
		return s, err
	}
	r.mute.path = filepath.Join(r.cfg.Dir, rejoinFile)
	r.mute.begun = make(chan struct{})
	r.mute.on.Store(exists(r.mute.path))
	r.mute.used.Store(r.mute.muted())
	if s.votes, err = openStable(filepath.Join(r.cfg.Dir, "votes"), r.fault, r.cfg.Crash); err != nil {
		return s, err
	}
	kept := &atomic.Uint64{}
	if s.snapshots, s.newest, err = openSnapshots(r.cfg.Dir, logger.Named("snapshots"), kept, &r.count, r.fault, r.cfg.Crash); err != nil {
		return s, err
	}
	if r.log, err = openLog(dir, logger.Named("wal"), r.fault); err != nil {
		return s, err
	}
	r.fsm = newFSM(r.applier, r.fault, r.done)
	g := &guard{WAL: timed{r.log, &r.latency, r.cfg.Crash}, applied: &r.fsm.delivered, kept: kept, votes: s.votes,
		self: r.cfg.Self, addr: string(r.cfg.Self), fault: r.fault, crash: r.cfg.Crash}
	g.dir = dir
	s.logs, err = raft.NewLogCache(logCache, boundaryLog{g, s.snapshots})
	return s, err
}

// logCache is how many log entries stay in memory for followers that are a
// little behind. An entry is a batch of up to maxBatch bytes.
const logCache = 512

// start checks log against ledger, bootstraps when this node is one of the
// first voters and has no log, and starts raft.
func (r *Replica) start(rc *raft.Config, st stores) error {
	last, err := r.checkStores(st)
	if err != nil {
		return err
	}
	first := slices.ContainsFunc(r.cfg.Voters, func(p Peer) bool { return p.Dept == r.cfg.Self })
	applied, rejoins := r.applier.AppliedIndex(), r.mute.muted()
	if r.cfg.Forgotten && !rejoins {
		if err := r.forgot(st, first && last == 0); err != nil {
			return err
		}
	}
	if err := checkLogEnd(r.cfg.Dir, last, applied, !rejoins && (first || st.votes.voted())); err != nil {
		return err
	}
	if !rejoins {
		if err := r.checkLoss(st, last); err != nil {
			return err
		}
	}
	if first && last == 0 && !r.mute.muted() {
		if err := st.votes.forgetBootstrap(); err != nil {
			return err
		}
		err := raft.BootstrapCluster(rc, st.logs, st.votes, st.snapshots, r.net, firstConfiguration(r.cfg.Voters))
		if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
			return fmt.Errorf("write the first raft configuration: %w", err)
		}
	}
	r.raft, err = r.newRaft(rc, st)
	if err != nil {
		return fmt.Errorf("start raft: %w", err)
	}
	r.started.Store(true)
	return nil
}

// checkStores brings log and snapshot together, refuses a ledger that is behind
// both, and returns the last position that they know of.
func (r *Replica) checkStores(st stores) (last uint64, err error) {
	last, err = st.logs.LastIndex()
	if err != nil {
		return 0, fmt.Errorf("read the raft log: %w", err)
	}
	if st.newest == nil {
		return last, nil
	}
	manifest, err := st.snapshots.manifest(st.newest.ID)
	if err != nil {
		return 0, snapshotError(r.cfg.Dir, st.newest, err)
	}
	if err := r.applier.TakeUp(manifest); err != nil {
		return 0, errors.Join(ErrLedgerBehind, err)
	}
	if last > 0 && last < st.newest.Index {
		// A crash came between the snapshot and the end of the log that it replaced:
		// what follows the snapshot would leave a gap behind what is left.
		first, err := st.logs.FirstIndex()
		if err == nil {
			err = st.logs.DeleteRange(first, last)
		}
		if err != nil {
			return 0, fmt.Errorf("clear the raft log in front of its snapshot: %w", err)
		}
	}
	return max(last, st.newest.Index), nil
}

// firstConfiguration gives the same bytes on every voter.
func firstConfiguration(voters []Peer) raft.Configuration {
	var c raft.Configuration
	for _, v := range voters {
		c.Servers = append(c.Servers, raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(v.Dept), Address: raft.ServerAddress(v.Addr)})
	}
	slices.SortFunc(c.Servers, func(a, b raft.Server) int { return strings.Compare(string(a.ID), string(b.ID)) })
	return c
}

// byDepartment makes the transport address a server by its department, whatever the raft configuration says. The
// dialer looks up the network address, so a node reaches a member that has moved before the configuration follows.
type byDepartment struct{}

// ServerAddr implements raft.ServerAddressProvider.
func (byDepartment) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	return raft.ServerAddress(id), nil
}

func (c Config) listedAddress(dept exchange.Dept) (string, bool) {
	for _, p := range slices.Concat(c.Members(), c.Voters) {
		if p.Dept == dept {
			return p.Addr, true
		}
	}
	return "", false
}

// dialer connects to a department at its current address. What raft would allow for it is less than a handshake may
// take on a busy machine; one that was begun is finished, for the next message.
func (r *Replica) dialer(dial Dial) func(dept string, timeout time.Duration) (net.Conn, error) {
	return func(dept string, _ time.Duration) (net.Conn, error) {
		addr, ok := r.cfg.Locate(exchange.Dept(dept))
		if !ok {
			return nil, fmt.Errorf("%s has no raft address", dept)
		}
		return dial(context.Background(), addr, departmentOf(exchange.Dept(dept)))
	}
}

// isVoter reports whether dept may send raft messages: only voters ever do. The
// genesis counts until the ledger here has members; who has just lost its vote
// counts until raft's configuration has followed, or it could not hand over.
func (r *Replica) isVoter(dept exchange.Dept) bool {
	known := r.cfg.Members()
	if len(known) == 0 {
		known = r.cfg.Voters
	}
	if eitherVotes(known, dept) || hasVote(r.cfg.Met(), dept) {
		return true
	}
	if !r.started.Load() {
		return false
	}
	conf := r.configuration()
	return eitherVotes(conf, dept)
}

// IsLeader reports whether this node leads and takes frames.
func (r *Replica) IsLeader() bool {
	return r.leading.Load() && r.raft.State() == raft.Leader && !r.resigned()
}

// Rejoins reports whether this node has forgotten what it once knew, or suspects so, and has not caught up since.
func (r *Replica) Rejoins() bool { return r.mute.muted() }

// End returns term and position of the last entry in this node's log, or of the
// snapshot that stands for all of it.
func (r *Replica) End() (term, index uint64, err error) {
	var n [4]uint64
	s := r.raft.Stats() // the library has no other way to ask
	for i, name := range []string{"last_log_term", "last_log_index", "last_snapshot_term", "last_snapshot_index"} {
		if n[i], err = strconv.ParseUint(s[name], 10, 64); err != nil {
			return 0, 0, fmt.Errorf("raft's %s: %w", name, err)
		}
	}
	if n[1] < n[3] {
		return n[2], n[3], nil
	}
	return n[0], n[1], nil
}

// Fatal delivers the error after which this node must stop: a failed write, a
// command that does not apply, an attempt to rewrite what was committed. Raft
// has then stopped already.
func (r *Replica) Fatal() <-chan error { return r.fault.ch }

// watchFault stops raft, so that a node with a doubtful disk neither votes nor
// leads while its process winds down.
func (r *Replica) watchFault() {
	select {
	case <-r.done:
	case <-r.fault.tripped:
		r.cfg.Log.Error("replica stopped: the node must be restarted", "err", r.fault.get())
		// Only the first call waits for raft to end, and close waits for this one.
		if err := r.raft.Shutdown().Error(); err != nil {
			r.cfg.Log.Warn("raft did not stop cleanly", "err", err)
		}
	}
}

// Shutdown hands leadership over when this node leads, waits for that until ctx
// ends, and stops. What was committed is durable.
func (r *Replica) Shutdown(ctx context.Context) error {
	if r.raft.State() == raft.Leader && r.fault.get() == nil {
		r.setLeading(false)
		transfer := make(chan error, 1)
		go func() { transfer <- r.transfer() }()
		select {
		case err := <-transfer:
			if err != nil {
				r.cfg.Log.Warn("leadership was not handed over: the others elect", "err", err)
			}
		case <-ctx.Done():
		}
	}
	return r.close()
}

// close stops without handing leadership over.
func (r *Replica) close() error {
	var err error
	r.once.Do(func() {
		r.setLeading(false)
		close(r.done)
		err = r.raft.Shutdown().Error()
		err = errors.Join(err, r.net.Close())
		r.workers.Wait()
		err = errors.Join(err, r.closeStores())
	})
	return err
}

func (r *Replica) closeStores() error {
	var errs []error
	if r.log != nil {
		errs = append(errs, r.log.Close())
	}
	if r.lock != nil {
		errs = append(errs, r.lock.Close())
	}
	return errors.Join(errs...)
}

// answerWithin is how long raft may take to answer. A leader that is cut off
// steps down within its lease, which answers; what takes longer is lost.
const answerWithin = 2 * changeWithin

var errNoAnswer = errors.New("raft does not answer")

// await waits for f. Raft never answers what waits in its queues when it stops,
// and not always what does when it steps down, so this ends as well with the
// replica and after answerWithin; then the outcome is open.
func (r *Replica) await(f raft.Future) error {
	answer := make(chan error, 1)
	go func() { answer <- f.Error() }()
	t := time.NewTimer(answerWithin)
	defer t.Stop()
	select {
	case err := <-answer:
		return err
	case <-t.C:
		return errNoAnswer
	case <-r.done:
	case <-r.fault.tripped:
	}
	return raft.ErrRaftShutdown
}

func (r *Replica) setLeading(on bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.leading.Store(on)
}
