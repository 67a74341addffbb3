package node

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/channel"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/broker"
	"xinqiao/exchange/console"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/peer"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/index"
	"xinqiao/ledger/replica"
	"xinqiao/ledger/store"
	"xinqiao/policy/authority"
)

// Options are what a caller may set beside the Config.
type Options struct {
	Clock func() time.Time // time.Now when nil
	Log   *slog.Logger     // required
	// Crash is called at named points and may end the process there; tests of
	// crashes set it.
	Crash func(point string)
	// ShardLeaves is store.Options.ShardLeaves; tests set it, for which a real shard is
	// too large.
	ShardLeaves uint64
	// KeepLog is replica.Config.KeepLog; tests set it, for which the real one is too long.
	KeepLog uint64
}

// Node is one department's running node.
type Node struct {
	cfg       Config
	log       *slog.Logger
	clock     func() time.Time
	crash     func(string)
	shard     uint64 // Options.ShardLeaves
	keepLog   uint64 // Options.KeepLog
	id        *identity
	store     *store.Store
	ledger    *ledger.Ledger
	replica   *replica.Replica
	index     *index.Index
	indexed   atomic.Uint64 // how far the ledger is in it, details included
	broker    *broker.Broker
	api       *api.Handler
	metrics   *metrics
	client    *peer.Client
	end       *channel.Endpoint
	recheck   chan struct{} // somebody's admission may have changed; holds one
	codes     *console.Codes
	words     words
	people    *personLists
	staff     atomic.Pointer[[]authority.Ticket] // of the people who may be named in a question
	current   atomic.Bool                        // see becomeCurrent
	sources   sources
	published atomic.Bool
	lacking   atomic.Uint64 // how far the ledger goes that others have left to an archive which it cannot read
	met       atomic.Pointer[governance.Membership]
	late      lateSteps // of share requests
	unmended  lateSteps // answers to corrections
	overdue   lateSteps // disposals
	lapsing   lapses
	unseen    lateSteps // reviews of catalogues, by whose catalogue it is
	urgent    openEmergencies
	declared  map[string][2]exchange.Dept // emergencies on the ledger so far; only verified, which is called in order, has it
	told      atomic.Bool                 // somebody has said which heads this node may have cosigned
	owed      atomic.Pointer[broker.NoticeStats]
	fatal     chan error
	cancel    context.CancelFunc
	wg        sync.WaitGroup

	sharing    sync.Mutex // held while share requests are read and acted upon
	catalogues sync.Mutex // held while the catalogue changes
	reloading  sync.Mutex // held while the systems change

	mu    sync.Mutex
	stops []stop // mu protects stops
}

type stop struct {
	name string
	fn   func(context.Context) error
}

// Start opens everything in its order and returns once the node listens; it
// becomes ready when it has found a leader and its facts are on the ledger. A
// failure on the way takes apart what was opened.
func Start(ctx context.Context, cfg Config, o Options) (*Node, error) {
	if o.Clock == nil {
		o.Clock = time.Now
	}
	if o.Crash == nil {
		o.Crash = func(string) {}
	}
	run, cancel := context.WithCancel(context.WithoutCancel(ctx))
	n := &Node{cfg: cfg, log: o.Log, clock: o.Clock, crash: o.Crash, shard: o.ShardLeaves, keepLog: o.KeepLog, fatal: make(chan error, 4), cancel: cancel, recheck: make(chan struct{}, 1), declared: map[string][2]exchange.Dept{}, codes: console.NewCodes(o.Clock)}
	n.owed.Store(&broker.NoticeStats{})
	n.words.key = []byte(rand.Text())
	for _, step := range []struct {
		name string
		do   func(context.Context) error
	}{{"identity", n.openIdentity}, {"store", n.openStore}, {"ledger", n.openLedger}, {"channels", n.openChannels},
		{"exchange", n.openBroker}, {"web", n.openWeb}, {"run", n.run}} {
		if err := step.do(run); err != nil {
			err = fmt.Errorf("start %s: %w", step.name, err)
			stopCtx, done := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
			defer done()
			return nil, errors.Join(err, n.Stop(stopCtx))
		}
	}
	return n, nil
}

// Fatal yields the reason when the node must stop: a ledger that does not
// verify, a failed write. Going on would risk what was promised.
func (n *Node) Fatal() <-chan error { return n.fatal }

// Stop tells what goes on in the background to end and takes the node apart in
// the reverse order: listeners first, so that nothing new arrives, then, once the
// background is quiet, replication and the store.
func (n *Node) Stop(ctx context.Context) error {
	n.cancel()
	n.mu.Lock()
	stops := n.stops
	n.stops = nil
	n.mu.Unlock()
	var err error
	for i := len(stops) - 1; i >= 0; i-- {
		if e := stops[i].fn(ctx); e != nil {
			err = errors.Join(err, fmt.Errorf("stop %s: %w", stops[i].name, e))
		}
	}
	return err
}

func (n *Node) push(name string, fn func(context.Context) error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.stops = append(n.stops, stop{name, fn})
}

func (n *Node) openIdentity(context.Context) (err error) {
	if n.id, err = openIdentity(n.cfg, n.clock(), n.log); err != nil {
		return err
	}
	n.push("keyring", func(context.Context) error { return n.id.keys.Close() })
	return nil
}

func (n *Node) openStore(context.Context) (err error) {
	if _, err := os.Stat(n.cfg.restoringPath()); err == nil {
		return ErrHalfRestored
	}
	if err := os.MkdirAll(n.cfg.Data, 0o700); err != nil {
		return err
	}
	n.store, err = store.Open(n.cfg.ledgerFile(), store.Options{Origin: n.id.anchors.Origin, ShardLeaves: n.shard, Archives: n.cfg.Archives})
	if err != nil {
		return err
	}
	n.push("store", func(context.Context) error { return n.store.Close() })
	key := make([]byte, gm.HashSize) // the index lives in this process only, and so does its key
	if _, err := rand.Read(key); err != nil {
		return err
	}
	n.index = index.New(func(subject string) index.Tag {
		d := gm.HMAC(n.id.engine, key, []byte(subject))
		return index.Tag(d[:16])
	})
	return n.sameGenesis()
}

func (n *Node) openLedger(context.Context) (err error) {
	n.metrics = newMetrics(n)
	forks, err := store.OpenEvidence(n.cfg.forksDir())
	if err != nil {
		return err
	}
	n.ledger, err = ledger.Open(n.ledgerConfig(forks))
	return err
}

func (n *Node) ledgerConfig(forks ledger.Evidence) ledger.Config {
	return ledger.Config{Origin: n.id.anchors.Origin, Self: n.cfg.Department, AuthorityCert: n.id.anchors.AuthoritySignDER,
		Engine: n.id.engine, Second: n.id.second, Signers: n.id.own.signer, Storage: n.store, Identify: n.id.signing, Clock: n.clock, Log: n.log, Verified: n.verified, Crash: n.crash, Evidence: forks}
}

// ErrForeignData reports a data directory that holds the ledger of another
// genesis. An origin alone does not tell two foundings apart, and a node that
// began with the one and went on with the other would cosign a fork.
var ErrForeignData = errors.New("the data directory holds the ledger of another genesis: name another directory, or restore this ledger's genesis")

// sameGenesis compares the first leaf with the genesis's first frame.
func (n *Node) sameGenesis() error {
	b, err := n.store.Leaf(0)
	if errors.Is(err, ledger.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	leaf, _, err := ledger.DecodeLeaf(b)
	if err != nil {
		return err
	}
	var first ledger.Frame
	if err := canon.Unmarshal(n.id.anchors.Frames[0], &first); err != nil {
		return fmt.Errorf("genesis: frame: %w", err)
	}
	if leaf.Frame != ledger.FrameHash(n.id.engine, first.Body, first.Sig) {
		return ErrForeignData
	}
	return nil
}

// verified feeds the search index; the ledger tells it of every leaf in order. Rows and all that
// depends on their order come first, then the details, each of which is by itself.
func (n *Node) verified(leaves []ledger.Told) {
	var own []ledger.Entry
	for _, l := range leaves {
		if n.take(l.Index, l.Leaf, l.Entry, l.Hash) {
			own = append(own, l.Entry)
		}
	}
	if len(leaves) > 1 {
		n.crash("rows-alone")
	}
	n.reopen(own)
	n.indexed.Store(leaves[len(leaves)-1].Index + 1)
}

// take adds a row, and reports whether it is of an access to which this department is a party, or of
// a viewing there.
func (n *Node) take(at uint64, leaf ledger.Leaf, e ledger.Entry, hash gm.Digest) (own bool) {
	row := exchange.LedgerRow{Index: at, Entry: e.ID.String(), Kind: kindName(e), Result: leaf.Result.String(), Time: leaf.At(),
		Author: e.Author, Leaf: hex.EncodeToString(hash[:]), Viewing: viewing(e)}
	if a := e.Access; a != nil {
		row.Holder, row.Requester, row.Class, row.Outcome = a.Holder, a.Requester, a.Class, a.Outcome
		if key := a.Basis.At(ledger.SlotAuthority).Key; n.declared[key] == [2]exchange.Dept{a.Holder, a.Requester} {
			row.Emergency = key
		}
	}
	if a := e.Ack; a != nil && a.Disposed != "" {
		row.Holder, row.Requester = a.Holder, e.Author
	}
	if s := e.Denied; s != nil {
		row.Holder, row.Requester, row.Outcome = e.Author, s.Requester, exchange.Refused
	}
	if f := e.Fact; f != nil {
		row.Holder, row.Requester = f.Provider, f.Grantee
		if f.Type == ledger.FactEmergency && leaf.Result == ledger.Committed {
			row.Emergency, n.declared[f.Key] = f.Key, [2]exchange.Dept{f.Provider, f.Grantee}
		}
	}
	if x := e.Erase; x != nil {
		of, _ := n.index.Lookup(x.Holder, x.Entry.String())
		row.Holder, row.Requester, row.Class = x.Holder, of.Requester, of.Class
	}
	n.index.Add(row)
	n.learn(e)
	if f := e.Fact; f != nil && f.Type == ledger.FactRecovery && leaf.Result == ledger.Committed {
		n.tellRecovery(f)
	}
	if f := e.Fact; f != nil && (f.Type == ledger.FactMember || f.Type == ledger.FactCert) {
		select {
		case n.recheck <- struct{}{}:
		default:
		}
	}
	if e.View != nil {
		return n.broker != nil && e.Author == n.cfg.Department
	}
	if n.broker == nil || row.Holder != n.cfg.Department && row.Requester != n.cfg.Department {
		return false
	}
	if x := e.Erase; x != nil && leaf.Result == ledger.Committed {
		n.broker.Erase(x.Holder, x.Entry)
	}
	if e.Ack != nil && e.Ack.Disposed != "" && leaf.Result == ledger.Committed {
		n.noteDisposal(at, leaf, e)
	}
	return e.Access != nil
}

// noteDisposal tells the search index of a certificate to which this department is a party and,
// where the data was its own, the broker.
func (n *Node) noteDisposal(at uint64, leaf ledger.Leaf, e ledger.Entry) {
	for _, id := range e.Ack.Entries {
		n.index.Dispose(e.Author, e.Ack.Holder, id.String(), exchange.Disposed{How: e.Ack.Disposed, Entry: at, Time: leaf.At()})
	}
	if a := e.Ack; a.Holder == n.cfg.Department {
		if err := n.broker.Disposed(e.Author, a.Entries); err != nil {
			n.log.Warn("a certificate of disposal is not noted; the next start notes it", "entry", e.ID.String(), "err", err)
		}
	}
}

// kindName tells an officer what an entry is: its kind, and for facts which.
func kindName(e ledger.Entry) string {
	if e.Fact == nil {
		return e.Name()
	}
	switch {
	case e.Fact.Action == ledger.Withdraw:
		return e.Fact.Type.String() + "-withdrawn"
	case e.Fact.Type == ledger.FactConfirmation && string(e.Fact.Content) != ledger.Given:
		return e.Fact.Type.String() + "-denied"
	}
	return e.Fact.Type.String()
}

// openChannels opens the two GM TLS listeners and what runs over them.
func (n *Node) openChannels(ctx context.Context) error {
	if err := n.openPeers(); err != nil {
		return err
	}
	raftListener, err := n.end.Listen(n.cfg.Listen.Raft)
	if err != nil {
		return fmt.Errorf("listen.raft: %w", err)
	}
	n.push("raft listener", func(context.Context) error { return ignoreClosed(raftListener.Close()) })
	cfg := n.replicaConfig()
	if cfg.Forgotten, err = n.recall(ctx); err != nil {
		return err
	}
	if n.replica, err = replica.Open(cfg, n.ledger, n.client, raftListener, n.dial); err != nil {
		return forgottenError(err)
	}
	n.push("replica", n.replica.Shutdown)
	if err := os.Remove(n.cfg.forgottenPath()); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err // a replica goes on; the mark in its raft directory says until when without a vote
	}
	n.push("ledger", func(context.Context) error { return n.ledger.Close() })
	// Everything that goes on in the background starts below here, and ends before what it uses.
	n.push("background work", func(context.Context) error { n.wg.Wait(); return nil })
	peerListener, err := n.end.Listen(n.cfg.Listen.Peer)
	if err != nil {
		return fmt.Errorf("listen.peer: %w", err)
	}
	server := peer.NewServer(peer.ServerConfig{Asked: lateAsked{n}, Corrector: lateAsked{n}, Files: lateAsked{n}, Appender: n.replica, Witness: witness{n}, Archive: n.ledger, Notes: n.ledger.Notes, Status: n.status, Members: n.signedMembers, PeerOf: peerOf, Clock: n.clock, Log: n.log})
	n.push("peer server", server.Shutdown)
	n.wg.Go(func() {
		if err := server.Serve(peerListener); err != nil {
			n.fail(fmt.Errorf("peer server: %w", err))
		}
	})
	return nil
}

// openPeers makes the channel and the client to the other nodes.
func (n *Node) openPeers() error {
	mode, err := channel.ParseMode(n.cfg.Channel)
	if err != nil {
		return err
	}
	n.end, err = channel.New(channel.Config{Root: n.id.anchors.RootDER, Credentials: n.id.creds.Load().channel(), Mode: mode,
		Admit: n.admit, Issuers: n.issuers, Clock: n.clock, Log: n.log})
	if err != nil {
		return err
	}
	n.client = peer.NewClient(peer.ClientConfig{Self: n.cfg.Department, Dial: n.dial, Address: n.peerAddress})
	n.push("peer client", func(context.Context) error { n.client.Close(); return nil })
	return nil
}

func (n *Node) dial(ctx context.Context, addr string, dept exchange.Dept) (net.Conn, error) {
	return n.end.Dial(ctx, addr, string(dept))
}

// peerOf returns whose connection the channel has authenticated.
func peerOf(c net.Conn) (exchange.Dept, bool) {
	conn, ok := c.(*channel.Conn)
	if !ok {
		return "", false
	}
	return exchange.Dept(conn.Peer().Dept), true
}

func ignoreClosed(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

func (n *Node) replicaConfig() replica.Config {
	cfg := replica.Config{Self: n.cfg.Department, Dir: n.cfg.raftDir(), Addr: n.cfg.Listen.Raft,
		Members: n.raftMembers, Met: n.metVoters, Recovered: n.recovered, CaughtUp: n.ledger.CaughtUp, CatchUp: n.catchUp, Genesis: n.id.anchors.Frames, Check: n.ledger.CheckFrame, PeerOf: peerOf, Clock: n.clock, Log: n.log, KeepLog: n.keepLog}
	for dept, m := range n.id.anchors.Members {
		if m.Voter {
			cfg.Voters = append(cfg.Voters, replica.Peer{Dept: dept, Addr: m.Raft, Voter: true})
		}
	}
	sortPeers(cfg.Voters)
	return cfg
}

// members returns the active members as the applied ledger has them, or as the
// genesis does while there is no ledger yet. Admission does not wait for the
// watermark: without replication there would be none.
func (n *Node) members() map[exchange.Dept]ledger.Member {
	found := n.ledger.AppliedMembers()
	if len(found) == 0 {
		return n.id.anchors.Members
	}
	return found
}

// catchUp fetches the ledger up to a snapshot: from the leader, or from whichever
// other member has it.
func (n *Node) catchUp(ctx context.Context, leader exchange.Dept, manifest []byte) error {
	others := slices.Sorted(maps.Keys(n.members()))
	others = slices.DeleteFunc(others, func(d exchange.Dept) bool { return d == leader || d == n.cfg.Department })
	err := n.ledger.CatchUp(ctx, manifest, archives{n}, append([]exchange.Dept{leader}, others...)...)
	if m, wrong := ledger.DecodeManifest(manifest); errors.Is(err, ledger.ErrArchived) && wrong == nil {
		n.lacking.Store(m.Leaves)
	}
	return err
}

func (n *Node) raftMembers() []replica.Peer {
	var list []replica.Peer
	for dept, m := range n.ledger.AppliedMembers() {
		list = append(list, replica.Peer{Dept: dept, Addr: m.Raft, Voter: m.Voter})
	}
	sortPeers(list)
	return list
}

func sortPeers(list []replica.Peer) {
	slices.SortFunc(list, func(a, b replica.Peer) int { return strings.Compare(string(a.Dept), string(b.Dept)) })
}

func (n *Node) peerAddress(dept exchange.Dept) (string, bool) {
	if m, ok := n.members()[dept]; ok {
		return m.Peer, true
	}
	m, _, ok := n.metMember(dept)
	return m.Peer, ok
}

// admit is asked at every handshake: the peer must be an active member and show
// a certificate that the ledger lists for it, or one that is newer: it may have
// been put on the ledger where this node has not yet caught up, and this node can
// only learn that from the others. What passes over the channel is signed and
// sealed by what the ledger holds, whatever was shown here.
func (n *Node) admit(who cert.Identity) error {
	dept := exchange.Dept(who.Dept)
	_, told, isMet := n.metMember(dept)
	if _, ok := n.members()[dept]; !ok && !isMet {
		return fmt.Errorf("%s is not a member", who.Dept)
	}
	held, ok := n.ledger.AppliedCerts(dept)
	switch {
	case !ok && isMet && told.Sign == nil:
		// It has renewed its certificates itself, and that word needs a ledger: the
		// root and the revocation lists decide.
		return n.id.revoked.refuse(who, n.clock())
	case !ok && isMet:
		held = told
	case !ok && n.ledger.Size() == 0:
		held = n.id.anchors.Certs[dept]
	}
	for _, pair := range held.Pairs() {
		if n.id.engine.Sum(cert.Leaf(pair.Sign)) == who.Leaf {
			return n.id.revoked.refuse(who, n.clock())
		}
	}
	if newest, err := cert.Inspect(held.Sign); err == nil && who.NotBefore.After(newest.NotBefore) {
		return n.id.revoked.refuse(who, n.clock())
	}
	return fmt.Errorf("%s shows another certificate than the ledger holds", who.Dept)
}

// run starts what goes on in the background.
func (n *Node) run(ctx context.Context) error {
	own, err := n.readOwnFacts()
	if err != nil {
		return err
	}
	items, _, err := governance.ReadCatalogue(n.cfg.Catalogue, n.cfg.Department)
	if err != nil {
		return err
	}
	n.ledger.Start(n.replica)
	n.wg.Go(func() { n.publishLoop(ctx, own, items) })
	n.wg.Go(func() { n.broker.AcknowledgeLoop(ctx) })
	n.wg.Go(func() { n.broker.SummariseLoop(ctx) })
	n.wg.Go(func() { n.broker.EraseLoop(ctx) })
	n.wg.Go(func() { n.broker.ForgetLoop(ctx) })
	n.wg.Go(func() { n.broker.CorrectLoop(ctx) })
	n.wg.Go(func() { n.broker.VoidLoop(ctx) })
	n.wg.Go(func() { n.broker.CertifyLoop(ctx) })
	n.wg.Go(func() { n.broker.LicenceLoop(ctx) })
	n.wg.Go(func() {
		n.becomeCurrent(ctx) // what a question rests on may have been erased while this node was away
		n.broker.TaskLoop(ctx)
	})
	n.wg.Go(func() {
		n.ledger.PublishLoop(ctx, n.client, func() bool { return n.replica.IsLeader() && n.signedVoters() == nil })
	})
	n.wg.Go(func() { n.ledger.CompareLoop(ctx, n.client) })
	n.wg.Go(func() { n.watch(ctx) })
	n.wg.Go(func() { n.logIndexing(ctx) })
	n.wg.Go(func() { n.recheckLoop(ctx) })
	n.wg.Go(func() { n.meetLoop(ctx) })
	n.wg.Go(func() { n.watchDeadlines(ctx) })
	n.wg.Go(func() { n.watchSources(ctx) })
	n.wg.Go(func() { n.countNotices(ctx) })
	n.wg.Go(func() { n.fetchLists(ctx) })
	return nil
}

// recheckEvery is how long a channel may outlive what admitted it where no entry of
// the ledger says so: a certificate that ends, a revocation list that comes.
const recheckEvery = time.Minute

// recheckLoop cuts the channels of peers that are not admitted any more.
func (n *Node) recheckLoop(ctx context.Context) {
	tick := time.NewTicker(recheckEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.recheck:
		case <-tick.C:
		}
		n.end.Recheck()
	}
}

// watch ends the node when something below it may not go on, and keeps the
// index's idea of what is cosigned.
func (n *Node) watch(ctx context.Context) {
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	sealing := true
	for {
		select {
		case <-ctx.Done():
			return
		case err := <-n.replica.Fatal():
			n.fail(fmt.Errorf("replica: %w", err))
			return
		case <-n.ledger.Fatal():
			// A ledger that was forked or rots stays up to be looked at; it releases,
			// applies and cosigns nothing. A failed write is the store's and ends the process.
			if err := n.store.Err(); err != nil {
				n.fail(err)
			}
			return
		case <-tick.C:
			if size, _, err := n.ledger.Checkpoint(); err == nil {
				n.index.SetCosigned(size)
			}
			if err := n.store.Stats().SealErr; (err == nil) != sealing {
				if sealing = err == nil; !sealing {
					n.log.Warn("older entries stay in the database, which grows: no file could be written for them", "err", err)
				}
			}
		}
	}
}

func (n *Node) fail(err error) {
	select {
	case n.fatal <- err:
	default:
	}
}

// lateAsked and witness are the node's faces towards its peers.
type lateAsked struct{ n *Node }

func (a lateAsked) Answer(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error) {
	if !a.n.published.Load() {
		return nil, starting("node.Answer")
	}
	return a.n.broker.Answer(ctx, from, request)
}

func (a lateAsked) Hear(ctx context.Context, from exchange.Dept, word []byte) error {
	if !a.n.published.Load() {
		return starting("node.Hear")
	}
	return a.n.broker.Hear(ctx, from, word)
}

func starting(op string) error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: op,
		Msg: "the node is starting", Hint: "try again in a moment with the same key"}
}

// voteGrace is how long a department may go on voting whose membership the
// authority has changed: the leader takes its vote as soon as the others are a
// quorum without it.
const voteGrace = 10 * time.Minute

// signedVoters refuses while somebody votes whom no signed member entry names:
// heads agreed on by such a quorum are not cosigned.
func (n *Node) signedVoters() error {
	if n.ledger.Size() == 0 {
		return nil
	}
	return refuseUnsigned(n.replica.Stats().Unsigned, func(d exchange.Dept) bool { return n.ledger.MemberChanged(d, voteGrace) })
}

// refuseUnsigned refuses when some of those who vote unsigned were not members until
// a moment ago.
func refuseUnsigned(unsigned []exchange.Dept, until func(exchange.Dept) bool) error {
	unsigned = slices.DeleteFunc(unsigned, until)
	if len(unsigned) == 0 {
		return nil
	}
	return &exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeLedgerBroken, Op: "node.Cosign",
		Msg: fmt.Sprintf("%v votes without a signed membership", unsigned), Hint: "compare the Raft configuration with the ledger's members"}
}

type witness struct{ n *Node }

func (w witness) Cosign(ctx context.Context, size uint64, root gm.Digest) (checkpoint.Cosignature, error) {
	if err := w.n.signedVoters(); err != nil {
		return checkpoint.Cosignature{}, err
	}
	if w.n.replica.Rejoins() && !w.n.told.Load() { // it may have cosigned more than it remembers
		return checkpoint.Cosignature{}, headError("node.Cosign", ledger.ErrClosed)
	}
	c, err := w.n.ledger.Cosign(ctx, size, root)
	return c, headError("node.Cosign", err)
}

func (w witness) Accept(ctx context.Context, note []byte) error {
	if forgotten, err := w.n.remember(note); forgotten {
		w.n.fail(errors.Join(replica.ErrForgotten, err)) // the next start decides what it may still do
		return headError("node.Accept", ledger.ErrClosed)
	}
	if err := w.n.ledger.Accept(ctx, note); err != nil {
		return headError("node.Accept", err)
	}
	w.n.told.Store(true)
	return nil
}

func (w witness) Heads() [][]byte { return w.n.ledger.Heads() }

// headError tells a peer what its tree head lacks. Whatever a peer sends is no
// internal error of this node, or one peer could fill this node's log with
// warnings.
func headError(op string, err error) error {
	switch {
	case errors.Is(err, checkpoint.ErrFormat):
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Msg: "this is not a checkpoint note", Err: err}
	case errors.Is(err, checkpoint.ErrQuorum):
		return &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeSignature, Op: op,
			Msg: "too few of the members that this node knows have cosigned the checkpoint", Err: err}
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled), errors.Is(err, ledger.ErrClosed):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: op,
			Msg: "this node has not verified so many entries yet", Hint: "ask again when it has", Err: err}
	}
	return err
}
