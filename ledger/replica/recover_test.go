package replica

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

// end returns term and position of the last entry in a stopped node's log.
func (c *cluster) end(t *testing.T, n *node) (term, index uint64) {
	t.Helper()
	log, err := wal.Open(filepath.Join(n.dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	if index, err = log.LastIndex(); err != nil {
		t.Fatal(err)
	}
	var l raft.Log
	if err := log.GetLog(index, &l); err != nil {
		t.Fatal(err)
	}
	return l.Term, index
}

// TestRecover: two of three voters are gone for good. The third goes on, its order
// comes before everything else, the replica follows it, and gets a vote.
func TestRecover(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.setBehind("dd", true)
	for d := range c.nodes {
		c.start(d)
	}
	c.propose("dd", "one")
	c.wantSame([]string{"genesis", "one"}, "aa", "bb", "cc", "dd")
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		c.kill(d)
	}
	n := c.nodes["cc"]
	term, index := c.end(t, n)
	rec := Recovery{Self: "cc", Term: term, Index: index, Order: []byte("order")}

	for what, r := range map[string]Recovery{"a log that is longer": {Self: "cc", Term: term, Index: index + 1}, "a later term": {Self: "cc", Term: term + 1, Index: 1}} {
		if err := Recover(n.dir, r); !errors.Is(err, ErrLogBehind) {
			t.Errorf("%s is asked for: %v", what, err)
		}
	}
	c.kill("dd")
	if err := Recover(c.nodes["dd"].dir, Recovery{Self: "dd", Order: []byte("order")}); !errors.Is(err, ErrNoVoter) {
		t.Errorf("a replica goes on: %v", err)
	}
	if last, _ := recovering(n.dir); last != nil {
		t.Errorf("what was refused has left %q", last)
	}
	if err := Recover(n.dir, rec); err != nil {
		t.Fatal(err)
	}
	if err := Recover(n.dir, rec); err != nil {
		t.Errorf("the same again: %v", err)
	}
	late := rec
	late.Order = []byte("late order")
	if err := Recover(n.dir, late); err != nil {
		t.Errorf("another, because the first was too late: %v", err)
	}
	if err := Recover(n.dir, rec); err != nil {
		t.Fatal(err)
	}
	if now, _ := c.end(t, n); now < term+recoveryStep {
		t.Errorf("the term went from %d to %d", term, now)
	}

	c.sign("cc", "dd")
	var took atomic.Bool
	cfg := c.config(n)
	cfg.Recovered = func(order []byte) (bool, error) {
		took.Store(slices.Contains(n.applier.all(), string(order)))
		return took.Load(), nil
	}
	r, err := Open(cfg, n.applier, c, listen(t, c.name, "cc", n.addr), dialAs(c.name, "cc"))
	if err != nil {
		t.Fatal(err)
	}
	c.mu.Lock()
	n.Replica = r
	c.mu.Unlock()
	c.start("dd")
	c.propose("dd", "two")
	c.wantSame([]string{"genesis", "one", "order", "two"}, "cc", "dd")
	if got := n.applier.all(); !slices.Equal(got, []string{"genesis", "one", "order", "two"}) {
		t.Errorf("in this order: %q", got)
	}
	if last, _ := recovering(n.dir); last != nil {
		t.Error("the order is still to be recorded")
	}
	c.setBehind("dd", false)
	wait.Until(t, "dd's vote", func() bool {
		s := c.node("cc").Stats()
		return s.Voters == 2 && len(s.Unsigned) == 0
	})
}

// TestRecoveryThatDoesNotHold: the node stops, and takes no frame, when its ledger is
// not the one that the order goes on from, or does not take the order.
func TestRecoveryThatDoesNotHold(t *testing.T) {
	t.Parallel()
	for name, recovered := range map[string]func([]byte) (bool, error){
		"another ledger": func([]byte) (bool, error) { return false, errors.New("another") },
		"refused":        func([]byte) (bool, error) { return false, nil },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t)
			for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
				c.start(d)
			}
			c.propose("aa", "one")
			c.wantSame([]string{"one"}, "aa", "bb", "cc")
			for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
				c.kill(d)
			}
			n := c.nodes["aa"]
			if err := Recover(n.dir, Recovery{Self: "aa", Order: []byte("order")}); err != nil {
				t.Fatal(err)
			}
			cfg := c.config(n)
			cfg.Recovered = recovered
			r, err := Open(cfg, n.applier, c, listen(t, c.name, "aa", n.addr), dialAs(c.name, "aa"))
			if err != nil {
				t.Fatal(err)
			}
			defer r.close()
			select {
			case <-r.Fatal():
			case <-time.After(wait.Timeout):
				t.Error("it goes on")
			}
			if r.IsLeader() {
				t.Error("and takes frames")
			}
		})
	}
}

// TestForgottenDoesNotRecover: a node that has forgotten its whole log is none to go on from.
func TestForgottenDoesNotRecover(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "raft")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := Rejoin(dir); err != nil {
		t.Fatal(err)
	}
	if err := Recover(dir, Recovery{Self: "aa"}); !errors.Is(err, ErrForgotten) {
		t.Errorf("%v", err)
	}
}
