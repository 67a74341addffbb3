package node

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/channel"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/api"
	"xinqiao/exchange/broker"
	"xinqiao/exchange/console"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/peer"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/index"
	"xinqiao/ledger/replica"
	"xinqiao/policy/authority"
)

// Node is one department's running node.
type Node struct {
	host      *host.Host
	replica   *replica.Replica
	index     *index.Index
	indexed   atomic.Uint64 // how far the ledger is in it, details included
	broker    *broker.Broker
	api       *api.Handler
	metrics   *metrics
	recheck   chan struct{} // somebody's admission may have changed; holds one
	codes     *console.Codes
	words     words
	people    *host.PersonLists
	staff     atomic.Pointer[[]authority.Ticket] // of the people who may be named in a question
	current   atomic.Bool                        // see becomeCurrent
	sources   sources
	published atomic.Bool
	lacking   atomic.Uint64 // how far the ledger goes that others have left to an archive which it cannot read
	late      lateSteps     // of share requests
	unmended  lateSteps     // answers to corrections
	overdue   lateSteps     // disposals
	lapsing   lapses
	unseen    lateSteps // reviews of catalogues, by whose catalogue it is
	urgent    openEmergencies
	declared  map[string][2]exchange.Dept // emergencies on the ledger so far; only verified, which is called in order, has it
	owed      atomic.Pointer[broker.NoticeStats]
	cancel    context.CancelFunc
	wg        sync.WaitGroup

	sharing    sync.Mutex // held while share requests are read and acted upon
	catalogues sync.Mutex // held while the catalogue changes
	reloading  sync.Mutex // held while the systems change

}

// Start opens everything in its order and returns once the node listens; it
// becomes ready when it has found a leader and its facts are on the ledger. A
// failure on the way takes apart what was opened.
func Start(ctx context.Context, cfg host.Config, o host.Options) (*Node, error) {
	run, cancel := context.WithCancel(context.WithoutCancel(ctx))
	n := &Node{host: host.New(cfg, o), cancel: cancel, recheck: make(chan struct{}, 1), declared: map[string][2]exchange.Dept{}}
	n.codes = console.NewCodes(n.host.Clock)
	n.owed.Store(&broker.NoticeStats{})
	n.words.key = []byte(rand.Text())
	for _, step := range []struct {
		name string
		do   func() error
	}{
		{"identity", n.host.OpenIdentity},
		{"store", n.host.OpenStore},
		{"ledger", n.host.OpenLedger},
		{"channels", func() error { return n.openChannels(run) }},
		{"exchange", func() error { return n.openBroker(run) }},
		{"web", func() error { return n.openWeb(run) }},
		{"run", func() error { return n.run(run) }},
	} {
		if err := step.do(); err != nil {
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
func (n *Node) Fatal() <-chan error { return n.host.Fatal() }

// Stop tells what goes on in the background to end and takes the node apart in
// the reverse order: listeners first, so that nothing new arrives, then, once the
// background is quiet, replication and the store.
func (n *Node) Stop(ctx context.Context) error {
	n.cancel()
	return n.host.Close(ctx)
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
		n.host.Crash("rows-alone")
	}
	n.reopen(own)
	n.indexed.Store(leaves[len(leaves)-1].Index + 1)
}

// take adds a row, and reports whether it is of an access to which this department is a party, or of
// a viewing there.
func (n *Node) take(at uint64, leaf ledger.Leaf, e ledger.Entry, hash gm.Digest) (own bool) {
	row := exchange.LedgerRow{Index: at, Entry: e.ID.String(), Kind: host.KindName(e), Result: leaf.Result.String(), Time: leaf.At(),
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
	if f := e.Fact; f != nil && (f.Type == ledger.FactMember || f.Type == ledger.FactCert) {
		select {
		case n.recheck <- struct{}{}:
		default:
		}
	}
	if e.View != nil {
		return e.Author == n.host.Config.Department
	}
	if row.Holder != n.host.Config.Department && row.Requester != n.host.Config.Department {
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
	if a := e.Ack; a.Holder == n.host.Config.Department {
		if err := n.broker.Disposed(e.Author, a.Entries); err != nil {
			n.host.Log.Warn("a certificate of disposal is not noted; the next start notes it", "entry", e.ID.String(), "err", err)
		}
	}
}

// openChannels opens the two GM TLS listeners and what runs over them.
func (n *Node) openChannels(ctx context.Context) error {
	if err := n.host.OpenPeers(); err != nil {
		return err
	}
	raftListener, err := n.host.Endpoint.Listen(n.host.Config.Listen.Raft)
	if err != nil {
		return fmt.Errorf("listen.raft: %w", err)
	}
	n.host.OnClose("raft listener", func(context.Context) error { return ignoreClosed(raftListener.Close()) })
	cfg := n.replicaConfig()
	if cfg.Forgotten, err = n.host.Recall(ctx); err != nil {
		return err
	}
	if n.replica, err = replica.Open(cfg, n.host.Ledger, n.host.Peers, raftListener, n.host.Dial); err != nil {
		return forgottenError(err)
	}
	n.host.OnClose("replica", n.replica.Shutdown)
	if err := os.Remove(host.ForgottenMarker(n.host.Config)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err // a replica goes on; the mark in its raft directory says until when without a vote
	}
	n.host.OnClose("ledger", func(context.Context) error { return n.host.Ledger.Close() })
	// Everything that goes on in the background starts below here, and ends before what it uses.
	n.host.OnClose("background work", func(context.Context) error { n.wg.Wait(); return nil })
	peerListener, err := n.host.Endpoint.Listen(n.host.Config.Listen.Peer)
	if err != nil {
		return fmt.Errorf("listen.peer: %w", err)
	}
	server := peer.NewServer(peer.ServerConfig{Asked: lateAsked{n}, Corrector: lateAsked{n}, Files: lateAsked{n}, Appender: n.replica, Witness: witness{n}, Archive: n.host.Ledger, Notes: n.host.Ledger.Notes, Status: n.status, Members: n.host.SignedMembers, PeerOf: peerOf, Clock: n.host.Clock, Log: n.host.Log})
	n.host.OnClose("peer server", server.Shutdown)
	n.wg.Go(func() {
		if err := server.Serve(peerListener); err != nil {
			n.host.Fail(fmt.Errorf("peer server: %w", err))
		}
	})
	return nil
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
	cfg := replica.Config{Self: n.host.Config.Department, Dir: host.RaftDir(n.host.Config), Addr: n.host.Config.Listen.Raft,
		Members: n.raftMembers, Met: n.host.DiscoveredVoters, Recovered: n.recovered, CaughtUp: n.host.Ledger.CaughtUp, CatchUp: n.catchUp, Genesis: n.host.ID.Anchors.Frames, Check: n.host.Ledger.CheckFrame, PeerOf: peerOf, Clock: n.host.Clock, Log: n.host.Log, KeepLog: n.host.KeepLog}
	for dept, m := range n.host.ID.Anchors.Members {
		if m.Voter {
			cfg.Voters = append(cfg.Voters, replica.Peer{Dept: dept, Addr: m.Raft, Voter: true})
		}
	}
	sortPeers(cfg.Voters)
	return cfg
}

// catchUp fetches the ledger up to a snapshot: from the leader, or from whichever
// other member has it.
func (n *Node) catchUp(ctx context.Context, leader exchange.Dept, manifest []byte) error {
	others := slices.Sorted(maps.Keys(n.host.Members()))
	others = slices.DeleteFunc(others, func(d exchange.Dept) bool { return d == leader || d == n.host.Config.Department })
	err := n.host.Ledger.CatchUp(ctx, manifest, n.host, append([]exchange.Dept{leader}, others...)...)
	if m, wrong := ledger.DecodeManifest(manifest); errors.Is(err, ledger.ErrArchived) && wrong == nil {
		n.lacking.Store(m.Leaves)
	}
	return err
}

func (n *Node) raftMembers() []replica.Peer {
	var list []replica.Peer
	for dept, m := range n.host.Ledger.AppliedMembers() {
		list = append(list, replica.Peer{Dept: dept, Addr: m.Raft, Voter: m.Voter})
	}
	sortPeers(list)
	return list
}

func sortPeers(list []replica.Peer) {
	slices.SortFunc(list, func(a, b replica.Peer) int { return strings.Compare(string(a.Dept), string(b.Dept)) })
}

// run starts what goes on in the background.
func (n *Node) run(ctx context.Context) error {
	own, err := n.readOwnFacts()
	if err != nil {
		return err
	}
	items, _, err := governance.ReadCatalogue(n.host.Config.Catalogue, n.host.Config.Department)
	if err != nil {
		return err
	}
	n.host.Subscribe(host.Subscriber{Batch: n.verified})
	n.host.Ledger.Start(n.replica)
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
		n.host.Ledger.PublishLoop(ctx, n.host.Peers, func() bool { return n.replica.IsLeader() && n.signedVoters() == nil })
	})
	n.wg.Go(func() { n.host.Ledger.CompareLoop(ctx, n.host.Peers) })
	n.wg.Go(func() { n.watch(ctx) })
	n.wg.Go(func() { n.logIndexing(ctx) })
	n.wg.Go(func() { n.recheckLoop(ctx) })
	n.wg.Go(func() { n.meetLoop(ctx) })
	n.wg.Go(func() { n.watchDeadlines(ctx) })
	n.wg.Go(func() { n.watchSources(ctx) })
	n.wg.Go(func() { n.countNotices(ctx) })
	n.wg.Go(func() { n.host.FetchPersonLists(ctx) })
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
		n.host.Endpoint.Recheck()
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
			n.host.Fail(fmt.Errorf("replica: %w", err))
			return
		case <-n.host.Ledger.Fatal():
			// A ledger that was forked or rots stays up to be looked at; it releases,
			// applies and cosigns nothing. A failed write is the store's and ends the process.
			if err := n.host.Store.Err(); err != nil {
				n.host.Fail(err)
			}
			return
		case <-tick.C:
			if size, _, err := n.host.Ledger.Checkpoint(); err == nil {
				n.index.SetCosigned(size)
			}
			if err := n.host.Store.Stats().SealErr; (err == nil) != sealing {
				if sealing = err == nil; !sealing {
					n.host.Log.Warn("older entries stay in the database, which grows: no file could be written for them", "err", err)
				}
			}
		}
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
	if n.host.Ledger.Size() == 0 {
		return nil
	}
	return refuseUnsigned(n.replica.Stats().Unsigned, func(d exchange.Dept) bool { return n.host.Ledger.MemberChanged(d, voteGrace) })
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
	if w.n.replica.Rejoins() && !w.n.host.Recalled.Load() { // it may have cosigned more than it remembers
		return checkpoint.Cosignature{}, headError("node.Cosign", ledger.ErrClosed)
	}
	c, err := w.n.host.Ledger.Cosign(ctx, size, root)
	return c, headError("node.Cosign", err)
}

func (w witness) Accept(ctx context.Context, note []byte) error {
	if forgotten, err := w.n.host.Remember(note); forgotten {
		w.n.host.Fail(errors.Join(replica.ErrForgotten, err)) // the next start decides what it may still do
		return headError("node.Accept", ledger.ErrClosed)
	}
	if err := w.n.host.Ledger.Accept(ctx, note); err != nil {
		return headError("node.Accept", err)
	}
	w.n.host.Recalled.Store(true)
	return nil
}

func (w witness) Heads() [][]byte { return w.n.host.Ledger.Heads() }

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

// forgottenError says who may go on and how.
func forgottenError(err error) error {
	if !errors.Is(err, replica.ErrForgotten) && !errors.Is(err, replica.ErrLogBehind) && !errors.Is(err, replica.ErrVotes) {
		return err
	}
	return &exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeLedgerBroken, Op: "node.Start", Err: err,
		Msg:  "this node may have promised what it does not remember, so it does not vote",
		Hint: "find out who put the directory back or emptied it; then xinqiao rejoin --config FILE and start it: it is given what it lacks and votes again after that"}
}

// status is what this node tells another about itself.
func (n *Node) status() peer.Status {
	// Elected, it may still lack what the leader before has acknowledged; others take a leader's size for all there is.
	leader := n.replica.Leader()
	if leader == n.host.Config.Department && !n.replica.IsLeader() {
		leader = ""
	}
	s := n.host.Ledger.Stats()
	return peer.Status{Dept: n.host.Config.Department, Origin: n.host.ID.Anchors.Origin, Size: s.Size, Verified: s.Verified, Cosigned: s.CosignedSize,
		Leader: leader, Time: n.host.Clock().UnixMilli(), Halted: s.Halted}
}

// Backup writes a backup of the running node to w. Half a backup, after an error, does not open.
func (n *Node) Backup(ctx context.Context, r admin.BackupRequest, w io.Writer) (admin.Saved, error) {
	return WriteBackup(ctx, n.host, r, w, n.replica.Place)
}
