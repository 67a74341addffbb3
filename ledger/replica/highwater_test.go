package replica

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

func (c *cluster) keepHighWater() { c.highWater = c.t.TempDir() }

// TestOldCopyWaits is TestOldCopyLosesEntries with a high-water mark. No peer tells cc anything.
func TestOldCopyWaits(t *testing.T) {
	t.Parallel()
	c := restored(t, (*cluster).keepHighWater)
	c.start("cc")
	c.kill("cc")
	if err := os.Remove(c.config(c.nodes["cc"]).HighWater); err != nil { // the suspicion outlasts its cause
		t.Fatal(err)
	}
	c.start("bb")
	c.start("cc")
	if c.node("bb").Rejoins() || !c.node("cc").Rejoins() {
		t.Fatalf("bb waits: %t; cc waits: %t", c.node("bb").Rejoins(), c.node("cc").Rejoins())
	}
	if err := c.node("cc").ReportForgotten(); !errors.Is(err, ErrForgotten) {
		t.Errorf("proof after the suspicion: got %v, want ErrForgotten", err)
	}
	c.start("aa")
	wait.Until(t, "cc has caught up", func() bool { return !c.node("cc").Rejoins() })
	c.kill("aa")
	c.propose("bb", "three") // with cc's vote
	c.wantSame([]string{"genesis", "one", "two", "three"}, "bb", "cc")
	if Waiting(c.nodes["cc"].dir) {
		t.Error("the directory is still marked")
	}
}

func TestSuspectRecovers(t *testing.T) {
	t.Parallel()
	c := restored(t, (*cluster).keepHighWater)
	c.start("cc")
	c.kill("cc")
	n := c.nodes["cc"]
	if !Waiting(n.dir) {
		t.Fatal("the old copy was not noticed")
	}
	term, index := c.end(t, n)
	if err := Recover(n.dir, Recovery{Self: "cc", Term: term, Index: index, Order: []byte("order")}); err != nil {
		t.Fatal(err)
	}
	c.sign("cc")
	cfg := c.config(n)
	cfg.Recovered = func(order []byte) (bool, error) { return slices.Contains(n.applier.all(), string(order)), nil }
	for _, frame := range []string{"three", "four"} { // the second start no longer has the order
		r, err := Open(cfg, n.applier, c, listen(t, c.name, "cc", n.addr), dialAs(c.name, "cc"))
		if err != nil || r.Rejoins() {
			t.Fatalf("the survivor does not go on: %v", err)
		}
		c.mu.Lock()
		n.Replica = r
		c.mu.Unlock()
		c.propose("cc", frame)
		c.kill("cc")
	}
}

// TestRejoiningRecovers: a node that has been given a part of the log can go on, unless its ledger is beyond that.
func TestRejoiningRecovers(t *testing.T) {
	t.Parallel()
	c := restored(t)
	n := c.nodes["cc"]
	if err := markRejoin(n.dir); err != nil {
		t.Fatal(err)
	}
	term, index := c.end(t, n)
	rec := Recovery{Self: "cc", Term: term, Index: index, Applied: index + 1, Order: []byte("order")}
	if err := Recover(n.dir, rec); !errors.Is(err, ErrForgotten) {
		t.Errorf("a log behind the ledger: got %v, want ErrForgotten", err)
	}
	rec.Applied = index
	if err := Recover(n.dir, rec); err != nil || Waiting(n.dir) {
		t.Errorf("got %v; still waiting: %t", err, Waiting(n.dir))
	}
}

// TestMissingFilesAreNoticed has no high-water mark. dd is no founding voter, but may have had a vote since.
func TestMissingFilesAreNoticed(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	for d := range c.nodes {
		c.start(d)
	}
	c.propose("dd", "one")
	c.wantSame([]string{"genesis", "one"}, "aa", "bb", "cc", "dd")
	for d := range c.nodes {
		c.kill(d)
	}
	for d, lost := range map[exchange.Dept]string{"aa": "nothing", "cc": "votes", "dd": ""} {
		if err := os.RemoveAll(filepath.Join(c.nodes[d].dir, lost)); err != nil {
			t.Fatal(err)
		}
		c.start(d)
		if got := c.node(d).Rejoins(); got != (d != "aa") {
			t.Errorf("%s waits: %t", d, got)
		}
		c.kill(d)
	}
}
