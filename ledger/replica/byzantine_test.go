package replica

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

// The attacks of a member on Raft itself. It has its own certificate, so it is heard,
// and speaks by hand: it says what no program of ours would.

// standFor asks d for its vote with a log that nobody could have.
func (c *cluster) standFor(cc *raft.NetworkTransport, d exchange.Dept, term uint64, transfer bool) (granted bool) {
	c.t.Helper()
	req := &raft.RequestVoteRequest{RPCHeader: heartbeat(cc, "cc", 0).RPCHeader, Term: term, LastLogIndex: 1 << 40, LastLogTerm: term, LeadershipTransfer: transfer}
	var resp raft.RequestVoteResponse
	if err := cc.RequestVote(raft.ServerID(d), raft.ServerAddress(c.nodes[d].addr), req, &resp); err != nil {
		c.t.Fatal(err)
	}
	return resp.Granted
}

// stock is the library's own transport in the hands of a member of the cluster.
func (c *cluster) stock(self exchange.Dept) *raft.NetworkTransport {
	c.t.Helper()
	dial := dialAs(c.name, self)
	to := func(ctx context.Context, addr string, _ exchange.Dept) (net.Conn, error) {
		for d, n := range c.nodes {
			if n.addr == addr {
				return dial(ctx, addr, d)
			}
		}
		return nil, errors.New("nobody's address")
	}
	n := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{Stream: stockStream{listen(c.t, c.name, self, "127.0.0.1:0"), to, c.t},
		MaxPool: 3, Timeout: 10 * time.Second, Logger: hclog.NewNullLogger()})
	c.t.Cleanup(func() { n.Close() })
	return n
}

// log is everything in d's raft log.
func (c *cluster) log(d exchange.Dept) (list []string) {
	c.t.Helper()
	w := c.node(d).Replica.log
	last, err := w.LastIndex()
	if err != nil {
		c.t.Fatal(err)
	}
	for i := uint64(1); i <= last; i++ {
		var l raft.Log
		if err := w.GetLog(i, &l); err != nil {
			c.t.Fatal(err)
		}
		list = append(list, string(l.Data))
	}
	return list
}

// TestByzantineOverwrite: a member claims a log that it does not have, is elected by it,
// and has another write over what was committed. The victim's log stays as it is, and
// its node stops; the other goes on knowing what it knew.
func TestByzantineOverwrite(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start("aa")
	c.start("bb")
	leader := c.leader()
	victim := map[exchange.Dept]exchange.Dept{"aa": "bb", "bb": "aa"}[leader]
	acked := []string{"genesis", "one", "two", "three"}
	for _, f := range acked[1:] {
		c.propose(leader, f)
	}
	c.wantSame(acked, "aa", "bb")
	before, applied := c.log(victim), c.nodes[victim].applier.AppliedIndex()

	cc := c.stock("cc")
	term := c.node(victim).Stats().Term + 10
	if !c.standFor(cc, victim, term, true) {
		t.Error("the inflated log wins no vote: raft has become better than its guard, look again")
	}
	var prev raft.Log
	if err := c.node(victim).Replica.log.GetLog(applied-1, &prev); err != nil {
		t.Fatal(err)
	}
	lie := heartbeat(cc, "cc", term+10) // an election between the two must not spoil it
	lie.PrevLogEntry, lie.PrevLogTerm = prev.Index, prev.Term
	lie.Entries = []*raft.Log{command(applied, term+10, "cc")}
	var resp raft.AppendEntriesResponse
	if err := cc.AppendEntries(raft.ServerID(victim), raft.ServerAddress(c.nodes[victim].addr), lie, &resp); err == nil && resp.Success {
		t.Error("the victim took it")
	}
	select {
	case err := <-c.node(victim).Fatal():
		if !errors.Is(err, errCommitted) {
			t.Errorf("the victim stops with %v", err)
		}
	case <-time.After(wait.Timeout):
		t.Fatal("the victim goes on")
	}
	after := c.log(victim)
	if diff := cmp.Diff(before, after[:min(len(before), len(after))]); diff != "" {
		t.Errorf("the victim's log (-before +after):\n%s", diff)
	}
	for _, d := range []exchange.Dept{"aa", "bb"} {
		if diff := cmp.Diff(acked, c.nodes[d].applier.all()); diff != "" {
			t.Errorf("applied by %s (-want +got):\n%s", d, diff)
		}
	}
}

// TestByzantineTerms: a member stands for election again and again. While a leader is
// heard it gets no vote and changes no term; even where it lies about the leader's wish,
// all that it costs is elections, and nothing committed is lost.
func TestByzantineTerms(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start("aa")
	c.start("bb")
	leader := c.leader()
	c.propose(leader, "one")
	cc := c.stock("cc")
	term := c.node(leader).Stats().Term
	for i := range uint64(20) {
		for _, d := range []exchange.Dept{"aa", "bb"} {
			if c.standFor(cc, d, term+1+i, false) {
				t.Errorf("%s votes for it", d)
			}
		}
	}
	if s := c.node(leader).Stats(); s.Term != term || !s.IsLeader {
		t.Errorf("after asking: %+v", s)
	}
	c.standFor(cc, "aa", term+100, true)
	c.propose("aa", "two")
	c.propose("bb", "three")
	c.wantSame([]string{"genesis", "one", "two", "three"}, "aa", "bb")
}

// TestByzantineShillVoter: a leader gives a vote to somebody whom the authority has not
// signed. Every honest node sees it in the configuration that raft gives it; while it is
// there a node cosigns nothing (exchange/internal/node, TestByzantineUnsignedVoter).
func TestByzantineShillVoter(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	var lies atomic.Value // the department that does
	lies.Store(exchange.Dept(""))
	shill := Peer{Dept: "ee", Addr: "127.0.0.1:1", Voter: true}
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		n := c.nodes[d]
		cfg := c.config(n)
		cfg.Members = func() []Peer {
			if peers := c.peers(); len(peers) == 0 || lies.Load() != d {
				return peers
			}
			return append(c.peers(), shill)
		}
		r, err := Open(cfg, n.applier, c, listen(t, c.name, d, n.addr), dialAs(c.name, d))
		if err != nil {
			t.Fatal(err)
		}
		c.mu.Lock()
		n.Replica = r
		c.mu.Unlock()
	}
	leader := c.leader()
	c.propose(leader, "one")
	for d, n := range c.nodes {
		if n.Replica != nil && len(n.Stats().Unsigned) > 0 {
			t.Errorf("%s sees %v before the lie", d, n.Stats().Unsigned)
		}
	}
	lies.Store(leader)
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		if d != leader {
			wait.Until(t, string(d)+" sees the vote", func() bool { return slices.Equal(c.node(d).Stats().Unsigned, []exchange.Dept{"ee"}) })
		}
	}
	lies.Store(exchange.Dept(""))
	wait.Until(t, "the vote is taken back by an honest leader", func() bool { return len(c.node(leader).Stats().Unsigned) == 0 && c.node(leader).Stats().Voters == 3 })
}
