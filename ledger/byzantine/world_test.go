// Package byzantine attacks a ledger as a member that lies would, and checks what the
// honest ones do: they release and open nothing on the lie, an alarm rises, and where
// a signature convicts, an outsider is convinced.
//
// It is tests alone. The nodes are real ledgers over real stores, with real keys, in a
// bubble of their own time; what carries their frames is in the liar's hands. What an
// attacker can do to Raft itself is in ledger/replica, whose door this package may not
// pass. ledger/DESIGN.md has the table of attacks.
package byzantine

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/store"
	"xinqiao/ledger/verify"
)

// A round is one checkpoint at its slowest: its turn comes, and a witness does not
// answer. Alarms are due within two.
const (
	round       = 100*time.Millisecond + 2*time.Second
	twoRounds   = 2 * round
	releaseStop = 11 * time.Second // after which nothing is released without a checkpoint
	consented   = 30 * time.Minute // how long the consent holds
)

// world is the members' nodes and the liar's hold on what passes between them.
type world struct {
	*testing.T
	*realm
	founded [][]byte // frames
	ends    []func() // of what the attack has opened

	mu sync.Mutex
	// mu protects what follows.
	nodes  map[exchange.Dept]*node
	order  func(from exchange.Dept, frame []byte) error // the leader's way with a frame; honest when nil
	leads  exchange.Dept                                // who gathers cosignatures, "" for nobody
	cosign func(size uint64, root gm.Digest) (checkpoint.Cosignature, error)
	heads  func(asker exchange.Dept) [][]byte // what the liar says that it knows
	clocks map[exchange.Dept]time.Duration    // how far a node's clock is off

	verifying time.Duration // how long a signature takes
	defect    gm.Signature  // the first engine accepts it under any key
}

// node is one department's.
type node struct {
	*ledger.Ledger
	dept     exchange.Dept
	world    *world
	store    *store.Store
	evidence store.Evidence
	stop     func()
}

// attack runs f in a bubble with a founded ledger of four nodes that publish
// checkpoints and compare heads.
func attack(t *testing.T, f func(*testing.T, *world)) {
	t.Helper()
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, realm: newRealm(t), nodes: map[exchange.Dept]*node{}, clocks: map[exchange.Dept]time.Duration{}, leads: liar}
		defer func() { // also when f gives up: nothing may stay behind in a bubble
			for _, d := range depts() {
				w.node(d).end()
			}
			for _, end := range w.ends {
				end()
			}
		}()
		for _, d := range depts() {
			w.start(d, filepath.Join(dir, string(d)+".db"))
		}
		w.founded = w.founding(t, time.Now().Add(consented))
		w.give(w.batch(time.Now(), w.founded...), depts()...)
		w.covered(depts()...)
		f(t, w)
	})
}

// start opens d's node on the file and lets it work.
func (w *world) start(d exchange.Dept, path string) {
	w.Helper()
	s, err := store.Open(path, store.Options{Origin: origin})
	if err != nil {
		w.Fatal(err)
	}
	n := &node{dept: d, world: w, store: s}
	if n.evidence, err = store.OpenEvidence(path + "-forks"); err != nil {
		w.Fatal(err)
	}
	p := w.parties[d]
	print := gm.Emmansun().Sum(p.cert)
	n.Ledger, err = ledger.Open(ledger.Config{Origin: origin, Self: d, AuthorityCert: w.parties[exchange.Authority].cert,
		Engine: slow{gm.Emmansun(), w}, Second: w.second, Storage: s, Evidence: n.evidence, Identify: w.identify, Log: quiet(),
		Clock: func() time.Time { return time.Now().Add(w.off(d)) },
		Signers: func(cert gm.Digest) (ledger.SigningKey, bool) {
			return ledger.SigningKey{Signer: p.keys, Public: p.keys.SignPublic()}, cert == print
		}})
	if err != nil {
		w.Fatalf("open %s: %v", d, err)
	}
	n.Start(n)
	ctx, cancel := context.WithCancel(context.Background())
	var loops sync.WaitGroup
	via := reach{w, d}
	loops.Go(func() { n.PublishLoop(ctx, via, func() bool { return w.leader() == d }) })
	loops.Go(func() { n.CompareLoop(ctx, via) })
	n.stop = func() { cancel(); loops.Wait() }
	w.mu.Lock()
	defer w.mu.Unlock()
	w.nodes[d] = n
}

// slow is an engine that takes its time over signatures while the test says so.
type slow struct {
	gm.Engine
	w *world
}

// Verify implements gm.Engine.
func (s slow) Verify(key gm.PublicKey, msg []byte, sig gm.Signature) bool {
	s.w.mu.Lock()
	d, defect := s.w.verifying, s.w.defect
	s.w.mu.Unlock()
	time.Sleep(d)
	return sig == defect && defect != gm.Signature{} || s.Engine.Verify(key, msg, sig)
}

// end stops a node.
func (n *node) end() {
	n.stop()
	time.Sleep(twoRounds) // deliveries that are still out
	if err := errors.Join(n.Close(), n.store.Close()); err != nil {
		n.world.Errorf("%s: %v", n.dept, err)
	}
}

func (w *world) node(d exchange.Dept) *node {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.nodes[d]
}

func (w *world) off(d exchange.Dept) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.clocks[d]
}

func (w *world) leader() exchange.Dept {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.leads
}

// set changes what the liar does.
func (w *world) set(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func (w *world) batch(at time.Time, frames ...[]byte) []byte {
	w.Helper()
	b, err := ledger.EncodeBatch(at, frames)
	if err != nil {
		w.Fatal(err)
	}
	return b
}

// give has nodes apply a command at their next position, as if it were committed. What
// a node makes of it is in its Stats.
func (w *world) give(cmd []byte, to ...exchange.Dept) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, d := range to {
		n := w.nodes[d]
		_ = n.ApplyBatch(n.AppliedIndex()+1, cmd)
	}
}

// Propose is the nodes' Replicator: the liar leads.
func (n *node) Propose(_ context.Context, frame []byte) error {
	w := n.world
	w.mu.Lock()
	order := w.order
	w.mu.Unlock()
	if order != nil {
		return order(n.dept, frame)
	}
	return w.honestly(frame)
}

// honestly is what an honest leader does with a frame.
func (w *world) honestly(frame []byte) error {
	n := w.node(liar)
	if err := n.CheckFrame(frame); err != nil {
		return errors.Join(ledger.ErrNotProposed, err)
	}
	w.give(w.batch(time.Now().Add(w.off(liar)), frame), depts()...)
	return nil
}

// reach is how one node reaches the others.
type reach struct {
	w    *world
	from exchange.Dept
}

// Cosign implements ledger.Witnesses.
func (r reach) Cosign(ctx context.Context, d exchange.Dept, size uint64, root gm.Digest) (checkpoint.Cosignature, error) {
	r.w.mu.Lock()
	lie := r.w.cosign
	r.w.mu.Unlock()
	if d == liar && lie != nil {
		return lie(size, root)
	}
	return r.w.node(d).Cosign(ctx, size, root)
}

// Publish implements ledger.Witnesses.
func (r reach) Publish(ctx context.Context, d exchange.Dept, note []byte) error {
	return r.w.node(d).Accept(ctx, note)
}

// Heads implements ledger.Heads.
func (r reach) Heads(_ context.Context, d exchange.Dept) ([][]byte, error) {
	r.w.mu.Lock()
	lie := r.w.heads // called without mu
	r.w.mu.Unlock()
	if d == liar && lie != nil {
		return lie(r.from), nil
	}
	return r.w.node(d).Heads(), nil
}

// within waits until ok holds, for so long at most.
func (w *world) within(limit time.Duration, what string, ok func() bool) {
	w.Helper()
	for end := time.Now().Add(limit); !ok(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			w.Fatalf("not within %v: %s", limit, what)
		}
	}
}

// covered waits until nodes have a checkpoint over all that they hold.
func (w *world) covered(depts ...exchange.Dept) {
	w.Helper()
	for _, d := range depts {
		w.within(twoRounds, "a checkpoint on "+string(d), func() bool {
			s := w.node(d).Stats()
			return s.Size > 0 && s.CosignedSize == s.Size
		})
	}
}

// access is an entry of holder about an answer to requester that rests on what is in
// force on holder's node.
func (w *world) access(name string) ledger.Entry {
	w.Helper()
	a := ledger.Access{Holder: holder, Requester: requester, Class: "civil", Outcome: exchange.Allowed, Request: gm.Digest{1},
		Response: responseOf(name), Body: gm.Digest{3}, HolderTag: ledger.Tag{7}, RequesterTag: ledger.Tag{8}, Size: 12, Epoch: "2000-01"}
	keys := map[ledger.Slot]struct {
		t   ledger.FactType
		key string
	}{
		ledger.SlotBaseline: {ledger.FactBaseline, string(exchange.Authority)}, ledger.SlotHolderRules: {ledger.FactRules, string(holder)},
		ledger.SlotRequesterRules: {ledger.FactRestrictions, string(requester)}, ledger.SlotHolderMember: {ledger.FactMember, string(holder)},
		ledger.SlotRequesterMember: {ledger.FactMember, string(requester)}, ledger.SlotHolderCert: {ledger.FactCert, string(holder)},
		ledger.SlotRequesterCert: {ledger.FactCert, string(requester)}, ledger.SlotGrant: {ledger.FactGrant, id("grant").String()},
		ledger.SlotAuthority: {ledger.FactAuthority, id("consent").String()}, ledger.SlotCase: {ledger.FactCase, id("case").String()},
		ledger.SlotRoster: {ledger.FactRoster, string(requester)}, ledger.SlotStatus: {ledger.FactStatus, string(holder)},
	}
	if err := w.node(holder).Read(w.Context(), func(v *ledger.View) error {
		for slot, k := range keys {
			*a.Basis.At(slot) = v.Fact(k.t, k.key).Ref()
		}
		return nil
	}); err != nil {
		w.Fatal(err)
	}
	return ledger.Entry{Suite: gm.Suite, Kind: ledger.KindAccess, ID: id(name), Author: holder, Origin: time.Now().UnixMilli(), Access: &a}
}

// shortly bounds a wait for what must not come.
func (w *world) shortly(limit time.Duration, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(w.Context(), limit)
	defer cancel()
	return do(ctx)
}

// record has holder append the access and returns its receipt.
func (w *world) record(e ledger.Entry) (r ledger.Receipt, err error) {
	n := w.node(holder)
	err = w.shortly(15*time.Second, func(ctx context.Context) error {
		if _, err := n.Append(ctx, e); err != nil {
			return err
		}
		r, err = n.Receipt(ctx, e.ID)
		return err
	})
	return r, err
}

// release is holder's gate for the answer of that name.
func (w *world) release(r ledger.Receipt, g ledger.Gate, name string) error {
	return w.node(holder).Release(r, g, responseOf(name))
}

// wantSecret fails when the answer of that name could leave holder, or be opened.
func (w *world) wantSecret(name string) {
	w.Helper()
	w.wantClosed(name)
	var r ledger.Receipt
	err := w.shortly(time.Second, func(ctx context.Context) (err error) {
		r, err = w.node(holder).Receipt(ctx, id(name))
		return err
	})
	for _, g := range []ledger.Gate{ledger.OwnNode, ledger.Cosigned} {
		if w.release(r, g, name) == nil {
			w.Errorf("%s is released behind gate %d; receipt: %v", name, g, err)
		}
	}
}

// wantClosed fails when requester would open the answer of that name.
func (w *world) wantClosed(name string) {
	w.Helper()
	err := w.shortly(time.Second, func(ctx context.Context) error {
		_, leaf, _, err := w.node(requester).Await(ctx, holder, id(name))
		if err == nil && leaf.Result != ledger.Committed {
			return errors.New("it has no effect")
		}
		return err
	})
	if err == nil {
		w.Errorf("%s is opened by the requester", name)
	}
}

// convicted lists who the fork files on d's node convict, as an outsider sees them.
func (w *world) convicted(d exchange.Dept) (list []exchange.Dept) {
	w.Helper()
	files, err := w.node(d).evidence.Kept()
	if err != nil {
		w.Fatal(err)
	}
	for name, b := range files {
		r, err := verify.Run(b, w.trust(), nil)
		var f *verify.Failure
		switch {
		case err == nil:
			list = append(list, r.Fork.Convicted...)
		case !errors.As(err, &f) || f.Reason != verify.ReasonNobody:
			w.Errorf("%s of %s: %v", name, d, err)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// wantConvicted fails unless, within two rounds, just the liar is convicted on each of
// the nodes, and that nobody else ever is.
func (w *world) wantConvicted(limit time.Duration, on ...exchange.Dept) {
	w.Helper()
	for _, d := range on {
		w.within(limit, "the liar is convicted on "+string(d), func() bool {
			return slices.Equal(w.convicted(d), []exchange.Dept{liar})
		})
	}
}

func quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

// head is that of d's tree at a size.
func (w *world) head(d exchange.Dept, size uint64) checkpoint.Checkpoint {
	w.Helper()
	root, err := w.node(d).Root(size)
	if err != nil {
		w.Fatal(err)
	}
	return checkpoint.Checkpoint{Origin: origin, Size: size, Root: root}
}
