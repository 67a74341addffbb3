package ledger_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/channel"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/replica"
	"xinqiao/ledger/store"
)

const contractOrigin = "contract.xinqiao/sm"

// members are on every ledger of the suite, whether they run a node there or not.
func members() []exchange.Dept { return []exchange.Dept{"minzheng", "zhujian", "gongan"} }

// ground is what a ledger stands on.
type ground struct {
	nodes int // of the members, the first ones run a node
	// storage opens what a node has stored at path, and says how to close it.
	storage func(path string) (ledger.Storage, func() error, error)
	// raft has real replicas order the frames; without it each is committed at once.
	raft bool
}

// grounds are those that the contract holds on.
func grounds() map[string]ground {
	files := func(path string) (ledger.Storage, func() error, error) {
		s, err := store.Open(path+".db", store.Options{Origin: contractOrigin})
		if err != nil {
			return nil, nil, err
		}
		return s, s.Close, nil
	}
	kept := ledger.NewMemStorage()
	memory := func(string) (ledger.Storage, func() error, error) { return kept, func() error { return nil }, nil }
	return map[string]ground{
		"memory":      {nodes: 1, storage: memory},
		"store":       {nodes: 1, storage: files},
		"one node":    {nodes: 1, storage: files, raft: true},
		"three nodes": {nodes: 3, storage: files, raft: true},
	}
}

// identity is one department's keys and certificates.
type identity struct {
	keys      *keyring.Keyring
	sign, enc []byte // certificates, DER
}

// world is a founded ledger on a ground. Members that run no node there cosign what
// they are asked to.
type world struct {
	ground
	dir     string
	root    []byte
	ids     map[exchange.Dept]identity
	addrs   map[exchange.Dept]string
	genesis [][]byte
	skew    atomic.Int64 // of every clock, nanoseconds
	mute    atomic.Bool  // nobody cosigns for another

	mu sync.RWMutex
	// mu protects what follows.
	running map[exchange.Dept]*node
}

// node is one department's ledger with all that it stands on.
type node struct {
	*ledger.Ledger
	replica *replica.Replica // nil without raft
	stop    func() error
	// proposing is called with each frame that this node hands on, before anybody has
	// it; nil calls nothing.
	proposing atomic.Pointer[func(frame []byte)]
}

// telling is a Replicator that tells its node first.
type telling struct {
	ledger.Replicator
	node *node
}

// Propose implements ledger.Replicator.
func (r telling) Propose(ctx context.Context, frame []byte) error {
	if tell := r.node.proposing.Load(); tell != nil {
		(*tell)(frame)
	}
	return r.Replicator.Propose(ctx, frame)
}

func newWorld(t *testing.T, g ground) *world {
	t.Helper()
	w := &world{ground: g, dir: t.TempDir(), ids: map[exchange.Dept]identity{}, addrs: map[exchange.Dept]string{}, running: map[exchange.Dept]*node{}}
	must := func(err error) {
		if err != nil {
			t.Helper()
			t.Fatal(err)
		}
	}
	caKeys, err := keyring.Generate(gm.Emmansun())
	must(err)
	ca, root, err := cert.NewCA("contract root", caKeys.TLSSigner(), time.Now(), 1000*time.Hour)
	must(err)
	w.root = root
	for _, d := range append(members(), exchange.Authority) {
		id := identity{}
		id.keys, err = keyring.Generate(gm.Emmansun())
		must(err)
		issue := func(u cert.Usage, key gm.PublicKey) []byte {
			der, err := ca.Issue(cert.Request{Dept: string(d), Usage: u, Key: key, Hosts: []string{"127.0.0.1"}, Lifetime: 900 * time.Hour}, time.Now())
			must(err)
			return der
		}
		id.sign, id.enc = issue(cert.Signing, id.keys.SignPublic()), issue(cert.Encryption, id.keys.EncPublic())
		w.ids[d] = id
	}
	ports, err := loopback.Claim(len(w.nodes()))
	must(err)
	t.Cleanup(func() { must(ports.Close()) })
	for i, d := range w.nodes() {
		w.addrs[d] = ports.Addrs[i]
	}
	w.genesis, err = w.founding()
	must(err)
	t.Cleanup(func() { must(w.end()) })
	must(w.start())
	return w
}

func (w *world) nodes() []exchange.Dept { return members()[:w.ground.nodes] }

func (w *world) on(d exchange.Dept) *node {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return w.running[d]
}

func (w *world) clock() time.Time { return time.Now().Add(time.Duration(w.skew.Load())) }

// pass has time go by on every clock.
func (w *world) pass(d time.Duration) { w.skew.Add(int64(d)) }

// start opens every node on what it has stored, and waits until the founding is there.
func (w *world) start() error {
	for _, d := range w.nodes() {
		if err := w.open(d); err != nil {
			return fmt.Errorf("start the node of %s: %w", d, err)
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, d := range w.nodes() {
		if err := w.on(d).AwaitVerified(ctx, 1); err != nil {
			return fmt.Errorf("%s has no founded ledger: %w", d, err)
		}
	}
	return nil
}

func (w *world) end() error {
	var errs []error
	for _, d := range w.nodes() {
		w.mu.Lock()
		n := w.running[d]
		delete(w.running, d)
		w.mu.Unlock()
		if n != nil {
			errs = append(errs, n.stop())
		}
	}
	return errors.Join(errs...)
}

func (w *world) open(d exchange.Dept) error {
	id := w.ids[d]
	storage, closeStorage, err := w.storage(filepath.Join(w.dir, string(d)))
	if err != nil {
		return err
	}
	own := gm.Emmansun().Sum(id.sign)
	l, err := ledger.Open(ledger.Config{Origin: contractOrigin, Self: d, AuthorityCert: w.ids[exchange.Authority].sign, Engine: gm.Emmansun(),
		Second: gm.Tjfoc(), Storage: storage, Identify: w.identify, Clock: w.clock, Log: slog.New(slog.DiscardHandler),
		Signers: func(c gm.Digest) (ledger.SigningKey, bool) {
			return ledger.SigningKey{Signer: id.keys, Public: id.keys.SignPublic()}, c == own
		}})
	if err != nil {
		return errors.Join(err, closeStorage())
	}
	n := &node{Ledger: l}
	var order ledger.Replicator
	leads, unorder := func() bool { return true }, func() error { return nil }
	if w.raft {
		if n.replica, err = w.replicate(d, l); err != nil {
			return errors.Join(err, l.Close(), closeStorage())
		}
		order, leads = n.replica, n.replica.IsLeader
		unorder = func() error {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			return n.replica.Shutdown(ctx)
		}
	} else {
		alone := &alone{world: w, ledger: l}
		if order = alone; l.Size() == 0 {
			if err := alone.commit(w.genesis...); err != nil {
				return errors.Join(err, l.Close(), closeStorage())
			}
		}
	}
	l.Start(telling{order, n})
	ctx, cancel := context.WithCancel(context.Background())
	var publishing sync.WaitGroup
	publishing.Go(func() { l.PublishLoop(ctx, w, leads) })
	n.stop = func() error {
		cancel()
		publishing.Wait()
		return errors.Join(unorder(), l.Close(), closeStorage())
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.running[d] = n
	return nil
}

// replicate gives d's ledger a replica of its own, with channels to the others.
func (w *world) replicate(d exchange.Dept, l *ledger.Ledger) (*replica.Replica, error) {
	id, log := w.ids[d], slog.New(slog.DiscardHandler)
	end, err := channel.New(channel.Config{Root: w.root, Log: log, Admit: func(cert.Identity) error { return nil },
		Credentials: channel.Credentials{SignCert: id.sign, EncCert: id.enc, Signer: id.keys.TLSSigner(), Decrypter: id.keys.TLSDecrypter(), Sign: id.keys.Sign}})
	if err != nil {
		return nil, err
	}
	listener, err := end.Listen(w.addrs[d])
	if err != nil {
		return nil, err
	}
	cfg := replica.Config{Self: d, Dir: filepath.Join(w.dir, string(d)), Genesis: w.genesis, CaughtUp: l.CaughtUp, Check: l.CheckFrame,
		Clock: w.clock, Log: log,
		Members: func() (list []replica.Peer) {
			for dept, m := range l.AppliedMembers() {
				list = append(list, replica.Peer{Dept: dept, Addr: m.Raft, Voter: m.Voter})
			}
			return list
		},
		CatchUp: func(context.Context, exchange.Dept, []byte) error {
			return errors.New("the log is short: nobody needs a snapshot")
		},
		PeerOf: func(c net.Conn) (exchange.Dept, bool) {
			known, ok := c.(*channel.Conn)
			if !ok {
				return "", false
			}
			return exchange.Dept(known.Peer().Dept), true
		}}
	for _, v := range w.nodes() {
		cfg.Voters = append(cfg.Voters, replica.Peer{Dept: v, Addr: w.addrs[v], Voter: true})
	}
	return replica.Open(cfg, l, w, listener, func(ctx context.Context, addr string, to exchange.Dept) (net.Conn, error) {
		return end.Dial(ctx, addr, string(to))
	})
}

// alone is the Replicator of a ledger that has nobody to agree with.
type alone struct {
	world  *world
	ledger *ledger.Ledger
}

// Propose implements ledger.Replicator.
func (a *alone) Propose(_ context.Context, frame []byte) error {
	if err := a.ledger.CheckFrame(frame); err != nil {
		return errors.Join(ledger.ErrNotProposed, err)
	}
	return a.commit(frame)
}

func (a *alone) commit(frames ...[]byte) error {
	cmd, err := ledger.EncodeBatch(a.world.clock(), frames)
	if err != nil {
		return err
	}
	return a.ledger.ApplyBatch(a.ledger.AppliedIndex()+1, cmd)
}

// Forward implements replica.Forwarder.
func (w *world) Forward(ctx context.Context, leader exchange.Dept, frame []byte) error {
	n := w.on(leader)
	if n == nil {
		return ledger.ErrNotProposed
	}
	return n.replica.ProposeLocal(ctx, frame)
}

// Cosign implements ledger.Witnesses.
func (w *world) Cosign(ctx context.Context, d exchange.Dept, size uint64, root gm.Digest) (checkpoint.Cosignature, error) {
	if w.mute.Load() {
		return checkpoint.Cosignature{}, errors.New("no route")
	}
	if n := w.on(d); n != nil {
		return n.Cosign(ctx, size, root)
	}
	id := w.ids[d]
	return checkpoint.Cosign(id.keys, gm.Emmansun(), string(d), id.keys.SignPublic(), w.clock(), checkpoint.Checkpoint{Origin: contractOrigin, Size: size, Root: root})
}

// Publish implements ledger.Witnesses.
func (w *world) Publish(ctx context.Context, d exchange.Dept, note []byte) error {
	if n := w.on(d); n != nil {
		return n.Accept(ctx, note)
	}
	return nil
}

func (w *world) identify(der []byte, at time.Time) (string, gm.PublicKey, error) {
	who, err := cert.Verify(w.root, der, at)
	if err == nil && who.Usage != cert.Signing {
		err = errors.New("not a signing certificate")
	}
	return who.Dept, who.Key, err
}

// named turns words into the id that they stand for.
func named(words ...any) ledger.ID {
	d := gm.Emmansun().Sum([]byte(fmt.Sprintln(words...)))
	return ledger.ID(d[:16])
}

// founding returns the frames of a ledger on which every member may answer the next
// one, and each pair has a consent of its own.
func (w *world) founding() (frames [][]byte, err error) {
	changes := map[exchange.Dept][]ledger.FactChange{}
	add := func(author exchange.Dept, c ledger.FactChange) {
		c.Action = ledger.Set
		changes[author] = append(changes[author], c)
	}
	add(exchange.Authority, ledger.FactChange{Type: ledger.FactBaseline, Key: string(exchange.Authority), Content: []byte("baseline")})
	for _, d := range members() {
		m := ledger.Member{Name: string(d), Voter: w.addrs[d] != "", Raft: w.addrs[d]}
		add(exchange.Authority, ledger.FactChange{Type: ledger.FactMember, Key: string(d), Content: canon.MustMarshal(m)})
		add(exchange.Authority, ledger.FactChange{Type: ledger.FactCert, Key: string(d), Content: canon.MustMarshal(ledger.Certs{Sign: w.ids[d].sign, Enc: w.ids[d].enc})})
		for _, t := range []ledger.FactType{ledger.FactRules, ledger.FactRestrictions, ledger.FactRoster, ledger.FactStatus} {
			add(d, ledger.FactChange{Type: t, Key: string(d), Content: []byte{byte(t)}})
		}
		add(exchange.Authority, ledger.FactChange{Type: ledger.FactCatalogueReview, Key: string(d), Content: []byte("review")})
		next := asker(d)
		add(exchange.Authority, ledger.FactChange{Type: ledger.FactGrant, Key: named("grant", d).String(), Provider: d, Grantee: next})
		add(next, ledger.FactChange{Type: ledger.FactCase, Key: named("case", d).String(), Provider: d, Grantee: next})
	}
	for _, p := range w.pairs() {
		add(p.requester, ledger.FactChange{Type: ledger.FactAuthority, Key: p.consent, Provider: p.holder, Grantee: p.requester, MaxReads: p.reads})
	}
	for _, author := range append([]exchange.Dept{exchange.Authority}, members()...) {
		var raw [][]byte
		for i, c := range changes[author] {
			b, err := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: named("founding", author, i), Author: author, Fact: &c}.Encode()
			if err != nil {
				return nil, err
			}
			raw = append(raw, b)
		}
		f, err := ledger.NewFrame(gm.Emmansun(), w.ids[author].keys, contractOrigin, author, gm.Emmansun().Sum(w.ids[author].sign), 1, gm.Digest{}, raw)
		if err != nil {
			return nil, err
		}
		frames = append(frames, f)
	}
	return frames, nil
}

// asker is whom a holder answers.
func asker(holder exchange.Dept) exchange.Dept {
	for i, d := range members() {
		if d == holder {
			return members()[(i+1)%len(members())]
		}
	}
	return ""
}
