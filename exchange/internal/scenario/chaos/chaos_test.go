//go:build long

package chaos

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// home makes a short directory: sockets lie in it, and their paths are bounded. It
// stays when the test fails.
func home(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp(*flagDir, "xqchaos")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the nodes' directories are kept in %s", dir)
			return
		}
		os.RemoveAll(dir)
	})
	return dir
}

// TestChaos is the short form, and with -chaos.all what `make suite NAME=chaos` runs: first the
// mistakes that the checks must find, then what needs the kernel, then the faults.
func TestChaos(t *testing.T) {
	if *flagAll {
		t.Run("no fsync", controlWithoutFsync)
		t.Run("no own node", controlWithoutOwnNode)
		t.Run("namespaces", networkNamespaces)
		t.Run("full disk", fullDisk)
		t.Run("lost disks", lostDisks)
	}
	t.Run("faults", faultsInTurn)
}

// faultsInTurn drives a cluster through faults, and checks all the while.
func faultsInTurn(t *testing.T) {
	seed := *flagSeed
	t.Logf("seed %d, %d s", seed, *flagSeconds)
	c := newCluster(t, home(t))
	for _, d := range depts() {
		c.configure(d, func(s *settings) { s.Shard = 256 }) // so that a run has some
	}
	var n *nemesis
	w, f, left := through(t, c, *flagClients, func(w *work) {
		n = newNemesis(c, rand.New(rand.NewPCG(seed, 0)), func(format string, args ...any) {
			t.Logf("%7.2fs %s", w.now().Seconds(), fmt.Sprintf(format, args...))
		})
		over := make(chan struct{})
		time.AfterFunc(time.Duration(*flagSeconds)*time.Second, func() { close(over) })
		n.run(over)
		n.tend()
	})
	n.judge(w, f)
	if taken := snapshots(c); *flagAll && len(taken) == 0 {
		f.add(other, "no node has a raft snapshot")
	} else {
		t.Logf("raft snapshots: on %v", taken)
	}
	tell(t, w, n.count, f, left)
	if f.any() {
		t.Errorf("repeat with: make suite NAME=chaos DURATION=%d SEED=%d", *flagSeconds, seed)
	}
}

// through starts the cluster and has clients work while what breaks it and mends it,
// then checks all that they saw. It returns how many responses were released.
func through(t *testing.T, c *cluster, clients int, what func(*work)) (*work, *findings, int) {
	t.Helper()
	if err := c.startAll(); err != nil {
		t.Fatal(err)
	}
	w, f := newWork(c), newFindings()
	if err := w.found(60 * time.Second); err != nil {
		t.Fatal(err)
	}
	stop, quiet := make(chan struct{}), make(chan struct{})
	watch := &watcher{c: c, found: f, roots: map[uint64]gm.Digest{}, who: map[uint64]exchange.Dept{}}
	var working, watching sync.WaitGroup
	watching.Go(func() { watch.run(quiet) })
	for i := range clients {
		working.Go(func() { w.client(rand.New(rand.NewPCG(*flagSeed, uint64(1+i))), stop) })
	}
	what(w)
	close(stop)
	working.Wait()
	if err := w.goesOn(60 * time.Second); err != nil {
		f.add(other, "the exchange does not go on: %v", err)
	}
	size, err := settle(c, 60*time.Second)
	close(quiet)
	watching.Wait()
	if err != nil {
		f.add(other, "%v", err)
	}
	left := judge(c, w, f)
	if err == nil {
		outside(c, size, f)
	}
	return w, f, left
}

// judge holds nodes to how they ended.
func (n *nemesis) judge(w *work, f *findings) {
	for _, s := range n.strange {
		f.add(other, "%s", s)
	}
	silent(w, n.silent, f)
}

// judge holds the history to the ledger of all nodes, and returns how many responses
// were released.
func judge(c *cluster, w *work, f *findings) (left int) {
	leaves := ledgers(c, f)
	became := account(w.history, leaves, f)
	inOrder(w.history, f)
	linear(w.history, became, w.consents, c.moved, f)
	return released(c, leaves, f)
}

func tell(t *testing.T, w *work, faults map[string]int, f *findings, left int) {
	t.Helper()
	results := map[string]int{}
	for _, o := range w.history {
		results[o.out.Result]++
	}
	t.Logf("faults: %s", counts(faults))
	t.Logf("operations: %d and %d reads: %s; %d responses released", len(w.history), w.reads, counts(results), left)
	t.Logf("checks: %d", f.checks)
	for kind, list := range f.list {
		for _, text := range list[:min(len(list), 10)] {
			t.Errorf("%s: %s", kind, text)
		}
	}
	t.Logf("%d lost, %d forked, %d released without entry", f.count(lost), f.count(forked), f.count(unrecorded))
}

// snapshots lists the nodes that have given up a part of their raft log.
func snapshots(c *cluster) (on []exchange.Dept) {
	for _, d := range depts() {
		if list, err := os.ReadDir(filepath.Join(c.nodes[d].dir, "raft", "snapshots")); err == nil && len(list) > 0 {
			on = append(on, d)
		}
	}
	return on
}

func counts(m map[string]int) string {
	var b strings.Builder
	for _, k := range slices.Sorted(maps.Keys(m)) {
		fmt.Fprintf(&b, "%s %d, ", k, m[k])
	}
	return strings.TrimSuffix(b.String(), ", ")
}
