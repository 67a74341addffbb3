package replica

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

// TestSlowLeaderYields makes the leader's disk slow by 50 ms a write. It hands
// over, the others go on, and it does not take leadership back.
func TestSlowLeaderYields(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	var slow atomic.Value
	slow.Store(exchange.Dept(""))
	c.crash = func(d exchange.Dept, point string) {
		if point == "log-before-write" && slow.Load() == d {
			time.Sleep(50 * time.Millisecond)
		}
	}
	for _, v := range c.voters {
		c.start(v.Dept)
	}
	was := c.leader()
	slow.Store(was)
	n := 0
	write := func() {
		n++
		c.propose(was, fmt.Sprint("frame-", n))
	}
	wait.Until(t, "another leader", func() bool {
		write()
		return c.leader() != was
	})
	for range 4 * latencyWrites {
		write()
	}
	if now := c.leader(); now == was {
		t.Error("leadership is back with the slow node")
	}
	if s := c.node(was).Stats(); s.Yielded != 1 || s.LogWrite < slowWrite {
		t.Errorf("%d times handed over, a write takes %v", s.Yielded, s.LogWrite)
	}
}

// TestPace: a slow write or two are no slow disk, and an old slowness is forgotten.
func TestPace(t *testing.T) {
	t.Parallel()
	var p writeLatency
	is := func(when string, want bool) {
		t.Helper()
		if mean, slow := p.now(); slow != want {
			t.Errorf("%s: slow is %v with a mean of %v", when, slow, mean)
		}
	}
	p.took(time.Second)
	is("after one write", false)
	for range 8 * latencyWrites {
		p.took(time.Millisecond)
	}
	is("with a good disk", false)
	p.took(5 * slowWrite)
	is("with one stall", false)
	for range 2 * latencyWrites {
		p.took(10 * slowWrite)
		p.took(time.Millisecond)
	}
	is("with a busy CPU", false)
	for range latencyWrites / 2 {
		p.took(3 * time.Second)
		p.took(time.Millisecond)
	}
	is("with a disk that stalls at every other write", true)
	for range 2 * latencyWrites {
		p.took(2 * slowWrite)
	}
	is("with a slow disk", true)
	p.reset()
	is("as a new leader", false)
}
