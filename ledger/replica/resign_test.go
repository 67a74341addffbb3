package replica

import (
	"sync"
	"sync/atomic"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

func TestLeaderResignsDuringAHungWrite(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	var hung atomic.Value
	var blocked atomic.Bool
	thawed := make(chan struct{})
	thaw := sync.OnceFunc(func() { close(thawed) })
	defer thaw()
	var frozen atomic.Value // its writes hang until the test ends
	var stuck atomic.Bool
	c.crash = func(d exchange.Dept, point string) {
		if point == "log-before-write" && hung.Load() == d {
			blocked.Store(true)
			<-thawed
		}
		if point == "log-before-write" && frozen.Load() == d {
			stuck.Store(true)
			<-t.Context().Done()
		}
	}
	// Only aa stands, so that the test knows the leader.
	for _, d := range []exchange.Dept{"bb", "cc"} {
		c.start(d)
		c.node(d).Abstain(true)
	}
	c.start("aa")
	sick := c.node("aa")
	wait.Until(t, "aa leads", func() bool {
		if leader := c.leader(); leader != "aa" { // elected before it abstained
			c.node(leader).Resign(func(exchange.Dept) bool { return true })
		}
		return sick.IsLeader()
	})
	c.propose("bb", "before")
	c.wantSame([]string{"before"}, "aa", "bb", "cc")
	wait.Until(t, "the leader is idle", func() bool {
		_, pending := sick.Progress(0)
		return !pending
	})

	hung.Store(sick.dept)
	result := make(chan error, 1)
	go func() { result <- sick.Propose(t.Context(), []byte("during")) }()
	wait.Until(t, "the write hangs", blocked.Load)
	if _, pending := sick.Progress(0); !pending {
		t.Error("a hung write is not reported as pending")
	}
	if sick.Resign(func(d exchange.Dept) bool { return d == "bb" }) {
		t.Fatal("the leader resigned although the healthy voters are no quorum")
	}
	wait.Until(t, "aa resigns", func() bool { return sick.Resign(func(exchange.Dept) bool { return true }) })
	if sick.IsLeader() || sick.Leader() != "" {
		t.Error("a leader that has resigned still claims to lead")
	}
	sick.Abstain(true)
	c.node("bb").Abstain(false)
	c.node("cc").Abstain(false)
	c.propose("bb", "after")

	thaw()
	if err := <-result; err == nil {
		t.Error("the old leader acknowledged a frame after it had resigned")
	}
	c.wantSame([]string{"before", "after"}, "aa", "bb", "cc")
	// The library offers the leadership to aa, the first of the voters that have caught up.
	wait.For(t, "the leadership is transferred", func() error { return c.node(c.leader()).transfer() })
	if c.leader() == "aa" {
		t.Error("a node that abstains took the leadership over")
	}
	c.propose("aa", "last")
	c.wantSame([]string{"last"}, "aa", "bb", "cc")
	killed := c.leader()
	c.kill(killed)
	if c.leader() == "aa" { // the election needs its vote
		t.Error("a node that abstains was elected")
	}

	c.start(killed)
	sick.Abstain(false)
	c.propose("aa", "again")
	c.wantSame([]string{"again"}, "aa", "bb", "cc")
	checkLeaseEndsInAPartition(t, c, func(n *node) {
		frozen.Store(n.dept)
		go func() { _ = n.Propose(t.Context(), []byte("hangs")) }()
		wait.Until(t, "the write hangs", stuck.Load)
	})
}
