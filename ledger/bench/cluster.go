package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/replica"
	"xinqiao/ledger/store"
)

// node is one department's ledger with everything below it.
type node struct {
	dept    exchange.Dept
	ledger  *ledger.Ledger
	replica *replica.Replica
	store   *store.Store
	access  ledger.Access // of its entries
}

// cluster is three voters in this process.
type cluster struct {
	realm  *realm
	path   string // what the names of its files begin with
	addrs  map[exchange.Dept]string
	tally  *tally
	frames [][]byte // the founding

	mu    sync.Mutex
	nodes map[exchange.Dept]*node
	stops map[exchange.Dept]func()
}

// openCluster founds a ledger in files whose names begin with path, and waits
// until every node serves.
func openCluster(ctx context.Context, path string) (c *cluster, err error) {
	c = &cluster{path: path, addrs: map[exchange.Dept]string{}, tally: &tally{}, nodes: map[exchange.Dept]*node{},
		stops: map[exchange.Dept]func(){}}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.close())
		}
	}()
	if c.realm, err = newRealm(gm.Emmansun(), time.Now()); err != nil {
		return c, err
	}
	listeners := map[exchange.Dept]net.Listener{}
	for _, d := range depts() {
		if listeners[d], err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			return c, err
		}
		c.addrs[d] = listeners[d].Addr().String()
	}
	if c.frames, err = c.realm.bootstrapFrames(gm.Emmansun(), c.addrs); err != nil {
		return c, err
	}
	for _, d := range depts() {
		if err := c.start(d, listeners[d]); err != nil {
			return c, fmt.Errorf("start the node of %s: %w", d, err)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	for _, d := range depts() {
		n := c.node(d)
		for n.ledger.Size() == 0 || c.leader() == nil {
			if err := pause(ctx, 5*time.Millisecond); err != nil {
				return c, fmt.Errorf("the nodes have no leader and no genesis after %v: %w", readyWithin, err)
			}
		}
		if n.access, err = newAccess(ctx, n.ledger, d); err != nil {
			return c, err
		}
	}
	return c, nil
}

const readyWithin = 30 * time.Second

func pause(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-t.C:
		return nil
	}
}

// start opens d's node on what its directory holds.
func (c *cluster) start(d exchange.Dept, l net.Listener) error {
	p, log := c.realm.parties[d], slog.New(slog.DiscardHandler)
	s, err := store.Open(c.path+string(d)+".db", store.Options{Origin: origin})
	if err != nil {
		return errors.Join(err, l.Close())
	}
	first, second := gm.Emmansun(), gm.Tjfoc()
	print := first.Sum(p.cert)
	n := &node{dept: d, store: s}
	n.ledger, err = ledger.Open(ledger.Config{Origin: origin, Self: d, AuthorityCert: c.realm.parties[exchange.Authority].cert,
		Engine: gm.Count(first, &c.tally.first), Second: gm.Count(second, &c.tally.second), Storage: s,
		Signers: func(cert gm.Digest) (ledger.SigningKey, bool) {
			return ledger.SigningKey{Signer: signer{p.keys, c.tally}, Public: p.keys.SignPublic()}, cert == print
		},
		Identify: c.realm.identify, Clock: time.Now, Log: log})
	if err != nil {
		return errors.Join(err, s.Close(), l.Close())
	}
	var voters []replica.Peer
	for _, v := range depts() {
		voters = append(voters, replica.Peer{Dept: v, Addr: c.addrs[v], Voter: true})
	}
	members := func() (list []replica.Peer) {
		for dept, m := range n.ledger.AppliedMembers() {
			list = append(list, replica.Peer{Dept: dept, Addr: m.Raft, Voter: m.Voter})
		}
		return list
	}
	n.replica, err = replica.Open(replica.Config{Self: d, Dir: c.path + string(d), Voters: voters,
		Genesis: c.frames, Members: members, CaughtUp: n.ledger.CaughtUp, Check: n.ledger.CheckFrame,
		CatchUp: func(ctx context.Context, leader exchange.Dept, manifest []byte) error {
			return n.ledger.CatchUp(ctx, manifest, c, leader)
		},
		PeerOf: peerOf, Clock: time.Now, Log: log},
		n.ledger, c, named{l, c.realm.id(), d}, dialAs(c.realm.id(), d))
	if err != nil {
		return errors.Join(err, n.ledger.Close(), s.Close())
	}
	n.ledger.Start(n.replica)
	ctx, cancel := context.WithCancel(context.Background())
	var publishing sync.WaitGroup
	publishing.Go(func() { n.ledger.PublishLoop(ctx, c, n.replica.IsLeader) })
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes[d] = n
	c.stops[d] = func() { cancel(); publishing.Wait() }
	return nil
}

// stop ends d's node in the order that a node's own shutdown has.
func (c *cluster) stop(ctx context.Context, d exchange.Dept) error {
	c.mu.Lock()
	n, end := c.nodes[d], c.stops[d]
	delete(c.nodes, d)
	delete(c.stops, d)
	c.mu.Unlock()
	if n == nil {
		return nil
	}
	end()
	return errors.Join(n.replica.Shutdown(ctx), n.ledger.Close(), n.store.Close())
}

func (c *cluster) close() error {
	var errs []error
	for _, d := range depts() {
		ctx, cancel := context.WithCancel(context.Background())
		cancel() // nobody to hand leadership over to
		errs = append(errs, c.stop(ctx, d))
	}
	return errors.Join(errs...)
}

func (c *cluster) node(d exchange.Dept) *node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes[d]
}

func (c *cluster) leader() *node {
	for _, d := range depts() {
		if n := c.node(d); n != nil && n.replica.IsLeader() {
			return n
		}
	}
	return nil
}

// failed returns why a node has stopped, or nil.
func (c *cluster) failed() error {
	for _, d := range depts() {
		if n := c.node(d); n != nil && n.ledger.Halted() != nil {
			return fmt.Errorf("node of %s: %w", d, n.ledger.Halted())
		}
	}
	return nil
}

// Forward implements replica.Forwarder.
func (c *cluster) Forward(ctx context.Context, leader exchange.Dept, frame []byte) error {
	n := c.node(leader)
	if n == nil {
		return ledger.ErrNotProposed
	}
	return n.replica.ProposeLocal(ctx, frame)
}

// Cosign implements ledger.Witnesses.
func (c *cluster) Cosign(ctx context.Context, d exchange.Dept, size uint64, root gm.Digest) (checkpoint.Cosignature, error) {
	n := c.node(d)
	if n == nil {
		return checkpoint.Cosignature{}, ledger.ErrClosed
	}
	return n.ledger.Cosign(ctx, size, root)
}

// Publish implements ledger.Witnesses.
func (c *cluster) Publish(ctx context.Context, d exchange.Dept, note []byte) error {
	n := c.node(d)
	if n == nil {
		return ledger.ErrClosed
	}
	return n.ledger.Accept(ctx, note)
}

// Leaves implements ledger.Archives.
func (c *cluster) Leaves(_ context.Context, d exchange.Dept, from, size uint64) (ledger.Stretch, error) {
	n := c.node(d)
	if n == nil {
		return ledger.Stretch{}, ledger.ErrClosed
	}
	return n.ledger.Stretch(from, size, 1<<20)
}

// tally counts the cryptography of all nodes as it happens.
type tally struct {
	first, second gm.Counts
	signed        atomic.Uint64
	frames        atomic.Uint64 // of what was signed
}

type signer struct {
	ledger.Signer
	tally *tally
}

// Sign implements ledger.Signer.
func (s signer) Sign(domain string, body []byte) (gm.Signature, error) {
	s.tally.signed.Add(1)
	if domain == ledger.DomainFrame {
		s.tally.frames.Add(1)
	}
	return s.Signer.Sign(domain, body)
}

// A connection starts with three names, which stand for the channel's
// certificates: the realm, who dials, and who has to be there. The port of a node
// that is stopped may be another run's meanwhile, whose node must not answer for it.
const nameLen = 32

func greeting(names ...string) []byte {
	b := make([]byte, nameLen*len(names))
	for i, n := range names {
		copy(b[i*nameLen:(i+1)*nameLen], n)
	}
	return b
}

type conn struct {
	net.Conn
	dept exchange.Dept
}

type named struct {
	net.Listener
	realm string
	dept  exchange.Dept
}

// Accept implements net.Listener.
func (l named) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		var b [3 * nameLen]byte
		if _, err := io.ReadFull(c, b[:]); err == nil {
			from := string(bytes.TrimRight(b[nameLen:2*nameLen], "\x00"))
			if bytes.Equal(b[:], greeting(l.realm, from, string(l.dept))) {
				return conn{c, exchange.Dept(from)}, nil
			}
		}
		c.Close()
	}
}

func peerOf(c net.Conn) (exchange.Dept, bool) {
	n, ok := c.(conn)
	return n.dept, ok
}

func dialAs(realm string, self exchange.Dept) replica.Dial {
	return func(ctx context.Context, addr string, to exchange.Dept) (net.Conn, error) {
		c, err := (&net.Dialer{}).DialContext(ctx, "tcp", addr)
		if err != nil {
			return nil, err
		}
		if _, err := c.Write(greeting(realm, string(self), string(to))); err != nil {
			return nil, errors.Join(err, c.Close())
		}
		return c, nil
	}
}
