//go:build long

package chaos

import (
	"math/rand/v2"
	"testing"
	"time"

	"xinqiao/exchange"
)

// lostDisks has disks fail worse each time: the leader's raft log no longer syncs, a
// node is killed in the middle of a write, then all are, all are stopped in order, and
// then a leader is lost for good and another department gets its vote: with one more
// voter down, nothing is committed but by the new one.
func lostDisks(t *testing.T) {
	c := newCluster(t, home(t))
	n := newNemesis(c, rand.New(rand.NewPCG(*flagSeed, 0)), t.Logf)
	w := broken(t, c, func(w *work) {
		never := make(chan struct{})
		for _, fault := range []func(){
			func() { n.failLog(never) },
			func() { n.tear(never) },
			func() { n.stopped(true, never) },
			func() { n.stopped(false, never) },
		} {
			fault()
			n.tend()
			if _, err := w.consentOf(depts()[0], depts()[1], 30*time.Second); err != nil {
				t.Error(err)
			}
		}
		d := n.leader()
		n.did("lost", "the leader %s for good", d)
		if err := c.lose(d); err != nil {
			t.Error(err)
		}
		goesOnWithout(t, w, d)
		if err := c.replace(d, "renshe"); err != nil {
			t.Fatal(err)
		}
		another := c.leader()
		n.did("replaced", "%s by renshe, and now the leader %s is down", d, another)
		c.nodes[another].kill()
		goesOnWithout(t, w, another)
		if err := c.nodes[another].start(); err != nil {
			t.Error(err)
		}
	})
	f := newFindings()
	n.judge(w, f)
	if f.any() {
		t.Errorf("%v", f.list)
	}
}

// goesOnWithout has two of the other nodes write and read while d's is down.
func goesOnWithout(t *testing.T, w *work, d exchange.Dept) {
	t.Helper()
	var up []exchange.Dept
	for _, o := range w.c.left() {
		if o != d {
			up = append(up, o)
		}
	}
	if _, err := w.consentOf(up[0], up[1], 30*time.Second); err != nil {
		t.Errorf("without %s: %v", d, err)
	}
}

// broken has clients work through what breaks the cluster, and tells what came of it.
func broken(t *testing.T, c *cluster, what func(*work)) *work {
	t.Helper()
	w, f, left := through(t, c, 4, what)
	tell(t, w, nil, f, left)
	return w
}
