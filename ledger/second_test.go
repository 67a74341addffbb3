package ledger

import (
	"bytes"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/merkle"
)

// rejecting configures a second engine that rejects the frames that consist of one of the entries.
func rejecting(t *testing.T, entries ...Entry) func(*Config) {
	return func(c *Config) {
		c.Second = biased{c.Second, func(msg []byte) bool {
			return !slices.ContainsFunc(entries, func(e Entry) bool {
				root := merkle.LeafHash(c.Engine, encode(t, e))
				return bytes.Contains(msg, root[:])
			})
		}}
	}
}

func (w *world) witnessOf(author exchange.Dept) exchange.Dept {
	return chainWitness(w.leader().AppliedWitnesses(), author, w.clock().UnixMilli())
}

func (n *node) cosignAll(t *testing.T) {
	t.Helper()
	root, err := n.Root(n.Size())
	if err == nil {
		_, err = n.Cosign(t.Context(), n.Size(), root)
	}
	if err != nil {
		t.Fatalf("%s: %v", n.dept, err)
	}
}

func (n *node) disputes(t *testing.T, e Entry) bool {
	_, _, _, err := n.Await(t.Context(), e.Author, e.ID)
	return err != nil && exchange.KindOf(err) == exchange.Integrity
}

func TestSecondVerdictCostsPerCheckpoint(t *testing.T) {
	t.Parallel()
	var verdicts atomic.Int64
	count := func(c *Config) { c.Second = biased{c.Second, func([]byte) bool { verdicts.Add(1); return true }} }
	inWorld(t, worldConfig{config: count}, func(t *testing.T, w *world) {
		w.order("chains", FeatureFrameChains.Enable())
		for round := range 3 {
			verdicts.Store(0)
			for i := range 10 {
				id := label(fmt.Sprint(round, i))
				for _, e := range []Entry{ackEntry("renshe", id, "minzheng"), factEntry("zhujian", id,
					FactChange{Type: FactCase, Key: id.String(), Action: Set,
						Provider: "minzheng", Grantee: "zhujian"})} {
					if _, err := w.node(e.Author).Append(t.Context(), e); err != nil {
						t.Fatal(err)
					}
				}
				time.Sleep(roundEvery / 10) // virtual time, in which the nodes flush
			}
			for _, n := range w.nodes {
				n.cosignAll(t)
			}
			if got := verdicts.Load(); got != 2 {
				t.Errorf("round %d: %d verdicts for 20 frames of two departments, want 2", round, got)
			}
		}
		verdicts.Store(0)
		rules := factEntry("zhujian", label("rules"), FactChange{Type: FactRules, Key: "zhujian", Action: Withdraw})
		if _, err := w.node("zhujian").Append(t.Context(), rules); err != nil {
			t.Fatal(err)
		}
		if synctest.Wait(); verdicts.Load() != int64(1+len(w.nodes)) {
			t.Errorf("%d verdicts on a governance entry, want the leader's and then every node's", verdicts.Load())
		}
	})
}

// The witness disputes every frame after the newest valid one before it cosigns or flushes them, even across a crash.
func TestOddSignature(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.order("chains", FeatureFrameChains.Enable())
		var entries []Entry
		for _, name := range []string{"valid", "odd", "newest"} {
			entries = append(entries, accessEntry("minzheng", "zhujian", label(name), w.leader().basis()))
		}
		witness, config := w.witnessOf("minzheng"), rejecting(t, entries[1:]...)
		n := w.reopen(witness, config)
		before := n.Size()
		for _, e := range entries {
			w.write(e.Author, e)
		}
		time.Sleep(flushEvery) // virtual time
		synctest.Wait()
		if s := n.Stats(); s.Verified != s.Size || s.Settled != before || s.Flushed != before {
			t.Errorf("%d leaves, %d verified, %d settled, %d on disk", s.Size, s.Verified, s.Settled, s.Flushed)
		}
		crashed := n.storage.(*memStorage).clone()
		check := func(when string, n *node) {
			t.Helper()
			for i, e := range entries {
				if got := n.disputes(t, e); got != (i > 0) {
					t.Errorf("%s: frame %d: disputed = %v", when, i, got)
				}
			}
		}
		n.cosignAll(t)
		check("after cosigning", n)
		if s := n.Stats(); s.EngineMismatches != 2 || n.Halted() != nil {
			t.Errorf("%d mismatches are counted, %v", s.EngineMismatches, n.Halted())
		}
		check("after a restart", w.reopen(witness, nil))
		w.nodes[witness].storage = crashed
		n = w.reopen(witness, config)
		w.settle()
		check("after a crash and a flush", n)
	})
}

// A frame under one key says nothing about those under another.
func TestEachKeyGetsAVerdict(t *testing.T) {
	t.Parallel()
	l, verdicts := paperLedger(t, newMemStorage()), 0
	l.cfg.Second = biased{l.cfg.Second, func([]byte) bool { verdicts++; return true }}
	for _, cert := range []gm.Digest{{1}, {1}, {2}, {2}} {
		l.owed = append(l.owed, due{index: l.verified, frame: &parsedFrame{FrameBody: FrameBody{Dept: "aa", Cert: cert}}})
		l.verified++
	}
	if l.settle(1); verdicts != 2 || l.settled() != l.verified {
		t.Errorf("%d verdicts, %d leaves are settled", verdicts, l.settled())
	}
}

func TestChainWitnessRotatesAmongTheOthers(t *testing.T) {
	t.Parallel()
	seen := map[exchange.Dept]bool{}
	for minute := range int64(len(depts())) {
		seen[chainWitness(depts(), "minzheng", minute*60_000)] = true
	}
	if seen["minzheng"] || len(seen) != len(depts())-1 {
		t.Errorf("witnesses: %v", seen)
	}
}

// reopen is restart with another configuration, on the storage that the node has.
func (w *world) reopen(d exchange.Dept, change func(*Config)) *node {
	w.t.Helper()
	if err := w.nodes[d].Close(); err != nil {
		w.t.Fatalf("close %s: %v", d, err)
	}
	n := w.open(d, w.nodes[d].storage, change)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.nodes[d] = n
	w.deliver(n)
	return n
}

// The only witness checks its own frames. A dispute invalidates the receipts that it already has.
func TestLateDispute(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.order("chains", FeatureFrameChains.Enable())
		w.order("witnesses", NameWitnesses([]exchange.Dept{"minzheng"}, 0))
		e := accessEntry("minzheng", "zhujian", label("own"), w.leader().basis())
		n := w.reopen("minzheng", rejecting(t, e))
		if _, err := n.Append(t.Context(), e); err != nil {
			t.Fatal(err)
		}
		r, err := n.Receipt(t.Context(), e.ID)
		if err != nil {
			t.Fatalf("the watermark waits for the second verdict: %v", err)
		}
		released(t, "before the verdict", n.Release(r, OwnNode, responseOf(e.ID)), "")
		n.cosignAll(t)
		released(t, "after it", n.Release(r, OwnNode, responseOf(e.ID)), exchange.CodeSignature)
		if _, err := n.Receipt(t.Context(), e.ID); exchange.KindOf(err) != exchange.Integrity {
			t.Errorf("another receipt: %v", err)
		}
	})
}
