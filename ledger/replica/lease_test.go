package replica

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"xinqiao/exchange/testkit/wait"
)

func TestLeaseNeedsAQuorumOfThisTerm(t *testing.T) {
	t.Parallel()
	const term, duration = 7, 500 * time.Millisecond
	three := []Peer{{Dept: "aa", Voter: true}, {Dept: "bb", Voter: true}, {Dept: "cc", Voter: true}, {Dept: "dd"}}
	for name, c := range map[string]struct {
		conf    []Peer
		from    raft.ServerID
		term    uint64
		age     time.Duration // of the message when its response arrives
		refused bool
		want    bool
	}{
		"one of two followers": {conf: three, from: "bb", term: term, age: duration - 1, want: true},
		"a late response":      {conf: three, from: "bb", term: term, age: duration},
		"an earlier term":      {conf: three, from: "bb", term: term - 1},
		"a refusal":            {conf: three, from: "bb", term: term, refused: true},
		"a non-voter":          {conf: three, from: "dd", term: term},
		"the other host":       {conf: three, from: "bb/2", term: term},
		"a fourth voter":       {conf: append(three[:3:3], Peer{Dept: "dd", Voter: true}), from: "bb", term: term},
		"a demoted leader":     {conf: three[1:], from: "bb", term: term},
		"the only voter":       {conf: three[:1], refused: true, want: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var l lease
			l.confirm(c.from, &raft.AppendEntriesRequest{Term: c.term},
				&raft.AppendEntriesResponse{Term: c.term, Success: !c.refused}, time.Now().Add(-c.age))
			if got := l.held("aa", c.conf, term, duration); got != c.want {
				t.Errorf("%s: the lease is held: %v", name, got)
			}
		})
	}
}

func TestLeaseEndsByEitherClock(t *testing.T) {
	t.Parallel()
	conf := []Peer{{Dept: "aa", Voter: true}, {Dept: "bb", Voter: true}}
	now := instantOf(time.Now())
	earlier := instantOf(now.monotonic.Add(-time.Hour))
	if strings.Contains(now.wall.String(), "m=") {
		t.Errorf("the wall clock's reading is compared on the monotonic clock: %v", now.wall)
	}
	for name, sent := range map[string]instant{
		"the machine was suspended":   {monotonic: now.monotonic, wall: earlier.wall},
		"the wall clock was set back": {monotonic: earlier.monotonic, wall: now.wall},
	} {
		l := lease{term: 7, sent: map[raft.ServerID]instant{"bb": sent}}
		if l.held("aa", conf, 7, time.Hour) || !l.held("aa", conf, 7, 2*time.Hour) {
			t.Errorf("%s: the lease does not end an hour after its start", name)
		}
	}
}

func TestLeaseEndsBeforeATransfer(t *testing.T) {
	t.Parallel()
	conf := []Peer{{Dept: "aa", Voter: true}, {Dept: "bb", Voter: true}}
	for _, c := range []struct {
		response error
		resumes  bool
	}{{nil, false}, {errors.New("timeout"), false}, {errAbstaining, true}, {errRejoining, true}} {
		from, _ := testNetwork(t, "aa", "127.0.0.1:0")
		to := stockTransport(t, "bb")
		from.lease.confirm("bb", &raft.AppendEntriesRequest{Term: 7},
			&raft.AppendEntriesResponse{Term: 7, Success: true}, time.Now())
		held := func() bool { return from.lease.held("aa", conf, 7, time.Hour) && !from.silentIn(7) }
		go func() {
			rpc := <-to.Consumer()
			if held() {
				t.Error("the lease is held while the successor may be elected")
			}
			rpc.Respond(&raft.TimeoutNowResponse{}, c.response)
		}()
		err := from.TimeoutNow("bb", to.LocalAddr(), &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{})
		if held() != c.resumes {
			t.Errorf("after the response %v, the lease is held: %v", err, held())
		}
	}
}

func TestVoterProtectsTheLease(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &network{cfg: netConfig{Heartbeat: time.Second, Mute: &mute{}}, opened: time.Now()}
		err := n.checkElection("bb", &raft.RequestVoteRequest{})
		if waited := time.Since(n.opened); err != nil || waited != leaseTime(time.Second) {
			t.Errorf("a vote %v after the start: %v", waited, err)
		}
		former := raft.RPCHeader{ID: []byte("bb")}
		leader := raft.RPCHeader{ID: []byte("cc")}
		if err := errors.Join(n.checkElection("cc", &raft.AppendEntriesRequest{RPCHeader: leader, Term: 8}),
			n.checkElection("bb", &raft.AppendEntriesRequest{RPCHeader: former, Term: 7}),
			n.checkElection("cc", &raft.TimeoutNowRequest{RPCHeader: leader})); err != nil {
			t.Error(err)
		}
		if err := n.checkElection("bb", &raft.TimeoutNowRequest{RPCHeader: former}); !errors.Is(err, errStaleTransfer) {
			t.Errorf("a former leader's transfer: %v", err)
		}
	})
}

// checkLeaseCoversTheCommit stops the leader's ledger while the followers apply a command.
func checkLeaseCoversTheCommit(t *testing.T, leader *node) {
	t.Helper()
	wait.For(t, "the lease", func() error { return leader.AwaitLease(t.Context()) })
	before := leader.raft.CommitIndex()
	result := make(chan error, 1)
	leader.applier.slow.Lock()
	go func() { result <- leader.Propose(t.Context(), []byte("slow")) }()
	wait.Until(t, "the commit", func() bool { return leader.raft.CommitIndex() > before })
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if leader.AwaitLease(ctx) == nil {
		t.Error("the leader answers for a ledger that lacks a committed command")
	}
	leader.applier.slow.Unlock()
	if err := <-result; err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the lease", func() error { return leader.AwaitLease(t.Context()) })
}

// checkLeaseEndsInAPartition cuts off a leader whose write hangs. Raft's main loop cannot notice that.
func checkLeaseEndsInAPartition(t *testing.T, c *cluster, hang func(*node)) {
	t.Helper()
	old := c.node(c.leader())
	checkLeaseCoversTheCommit(t, old)
	hang(old)
	c.cutOff.Store(old.dept)
	wait.Until(t, "another leader", func() bool {
		for dept := range c.nodes {
			if n := c.node(dept); dept != old.dept && n.Replica != nil && n.AwaitLease(t.Context()) == nil {
				return true
			}
		}
		return false
	})
	if !old.IsLeader() {
		t.Error("control: the old leader has noticed the partition")
	}
	if err := old.AwaitLease(t.Context()); !errors.Is(err, errNoLease) {
		t.Errorf("the old leader's lease after the election: %v", err)
	}
}
