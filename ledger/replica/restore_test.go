package replica

import (
	"errors"
	"os"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

// savedNode is what a backup of cc has, taken while it ran.
type savedNode struct {
	applier  *recorder
	manifest []byte
	place    Place
}

func (c *cluster) save(d exchange.Dept) savedNode {
	c.t.Helper()
	n := c.node(d)
	s := savedNode{applier: n.applier.copy()}
	var err error
	if s.manifest, err = s.applier.Manifest(); err != nil {
		c.t.Fatal(err)
	}
	if s.place, err = n.Place(s.applier.AppliedIndex()); err != nil || s.place.Term == 0 {
		c.t.Fatal(s.place, err)
	}
	return s
}

func (c *cluster) restore(d exchange.Dept, s savedNode) {
	c.t.Helper()
	n := c.nodes[d]
	n.applier = s.applier.copy()
	if err := errors.Join(os.RemoveAll(n.dir), Restore(n.dir, s.place, s.manifest)); err != nil {
		c.t.Fatal(err)
	}
}

// TestRestore: a voter comes back from a backup as one that rejoins. What was
// acknowledged since is not lost, although one that never had it waits for a vote.
func TestRestore(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		c.start(d)
	}
	c.propose("bb", "one")
	c.wantSame([]string{"genesis", "one"}, "aa", "bb", "cc")
	s := c.save("cc")
	c.kill("bb")
	c.propose("aa", "two")
	c.wantSame([]string{"genesis", "one", "two"}, "aa", "cc")
	c.kill("aa")
	c.kill("cc")
	if stopped, err := PlaceOf(c.nodes["cc"].dir, s.place.Index); err != nil || !slices.Equal(stopped.Voters, s.place.Voters) || stopped.Term != s.place.Term {
		t.Errorf("of the stopped node: %+v, %v; want %+v", stopped, err, s.place)
	}
	if beyond, err := PlaceOf(c.nodes["cc"].dir, 1000); err != nil || beyond.Term != 0 {
		t.Errorf("of what is not in the log: %+v, %v", beyond, err)
	}
	c.restore("cc", s)
	if err := c.open("cc"); err != nil {
		t.Fatal(err)
	}
	c.start("bb")
	if !c.node("cc").Rejoins() {
		t.Error("it votes at once")
	}
	c.start("aa")
	c.propose("bb", "three")
	c.wantSame([]string{"genesis", "one", "two", "three"}, "aa", "bb", "cc")
	wait.Until(t, "cc in elections again", func() bool { return !c.node("cc").Rejoins() })
	c.kill("aa")
	c.propose("bb", "four") // with cc's vote
}

// TestRestoreAlone: all nodes are lost with their disks. One goes on from its backup,
// and another is given the ledger by it.
func TestRestoreAlone(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		c.start(d)
	}
	c.propose("bb", "one")
	c.wantSame([]string{"genesis", "one"}, "aa", "bb", "cc")
	s, older := c.save("cc"), c.save("bb")
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		c.kill(d)
	}
	c.restore("cc", s)
	c.start("cc") // it gives its standing
	if term, index, err := c.node("cc").End(); term != s.place.Term || index != s.place.Index || err != nil {
		t.Errorf("its log ends at %d in term %d, %v; want %+v", index, term, err, s.place)
	}
	if peers := c.node("cc").Peers(); len(peers) < 3 || !peers[0].Voter {
		t.Errorf("it knows the voters %+v", peers)
	}
	c.kill("cc")
	rec := Recovery{Self: "cc", Term: s.place.Term, Index: s.place.Index, Order: []byte("order")}
	for range 2 { // interrupted, and again
		if err := Recover(c.nodes["cc"].dir, rec); err != nil {
			t.Fatal(err)
		}
	}
	c.sign("cc")
	c.recovered("cc")
	c.propose("cc", "two")
	c.restore("bb", older)
	c.start("bb")
	c.wantSame([]string{"genesis", "one", "order", "two"}, "bb", "cc")
}

// recovered starts a node that goes on alone by an order.
func (c *cluster) recovered(d exchange.Dept) {
	c.t.Helper()
	n := c.nodes[d]
	cfg := c.config(n)
	cfg.Recovered = func(order []byte) (bool, error) { return slices.Contains(n.applier.all(), string(order)), nil }
	r, err := Open(cfg, n.applier, c, listen(c.t, c.name, d, n.addr), dialAs(c.name, d))
	if err != nil {
		c.t.Fatal(err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	n.Replica = r
}
