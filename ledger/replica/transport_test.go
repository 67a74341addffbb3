package replica

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

func testTime() time.Time { return time.UnixMilli(1_800_000_000_000) }

// clusterOf is the cluster of a test whose transports have no replica around them.
// Their listeners live as long as the test. Raft names an address when it dials,
// so nobody wants a department there.
func clusterOf(t *testing.T) string {
	name, _, _ := strings.Cut(t.Name(), "/")
	return name
}

func testNetwork(t *testing.T, self exchange.Dept, addr string) (*network, *counters) {
	t.Helper()
	l := listen(t, clusterOf(t), "", addr)
	count := &counters{}
	dial := dialAs(clusterOf(t), self)
	n := newNetwork(netConfig{Addr: l.Addr().String(), Listener: l, PeerOf: peerOf, Logger: hclog.NewNullLogger(),
		Dial:     func(addr string, _ time.Duration) (net.Conn, error) { return dial(t.Context(), addr, "") },
		Voter:    func(d exchange.Dept) bool { return d != "dd" && d != "" },
		Arriving: func(exchange.Dept, *raft.RPC) error { return errBehind }, Log: slog.New(slog.DiscardHandler), Count: count})
	t.Cleanup(func() { n.Close() })
	return n, count
}

// stockStream is a plain raft.StreamLayer over the tests' named connections.
type stockStream struct {
	net.Listener
	dial Dial
	t    *testing.T
}

func (s stockStream) Dial(a raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	return s.dial(s.t.Context(), string(a), "")
}

func stockTransport(t *testing.T, self exchange.Dept) *raft.NetworkTransport {
	t.Helper()
	s := stockStream{listen(t, clusterOf(t), "", "127.0.0.1:0"), dialAs(clusterOf(t), self), t}
	n := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{Stream: s,
		MaxPool: 3, Timeout: 10 * time.Second, Logger: hclog.NewNullLogger()})
	t.Cleanup(func() { n.Close() })
	return n
}

func heartbeat(from *raft.NetworkTransport, id string, term uint64) *raft.AppendEntriesRequest {
	return &raft.AppendEntriesRequest{Term: term, RPCHeader: raft.RPCHeader{ProtocolVersion: 3, ID: []byte(id), Addr: []byte(from.LocalAddr())}}
}

// staleWrite makes a node the leader of term T, lets the leader of T+1 send a
// heartbeat, gives the node a command, and reports whether the node wrote it in
// term T+1, which is not its own: hashicorp/raft #695.
func staleWrite(t *testing.T, victim raft.Transport, logs raft.LogStore, votes raft.StableStore) (wrote bool, err error) {
	t.Helper()
	one, two := stockTransport(t, "bb"), stockTransport(t, "cc")
	stop := make(chan struct{})
	defer close(stop)
	for _, peer := range []*raft.NetworkTransport{one, two} {
		go agree(peer, stop)
	}
	c := raft.DefaultConfig()
	c.LocalID, c.Logger, c.CommitTimeout = "aa", hclog.NewNullLogger(), time.Hour
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = 300*time.Millisecond, 300*time.Millisecond, 300*time.Millisecond
	servers := []raft.Server{{ID: "aa", Address: victim.LocalAddr()}, {ID: "bb", Address: one.LocalAddr()}, {ID: "cc", Address: two.LocalAddr()}}
	if err := raft.BootstrapCluster(c, logs, votes, raft.NewInmemSnapshotStore(), victim, raft.Configuration{Servers: servers}); err != nil {
		t.Fatal(err)
	}
	r, err := raft.NewRaft(c, newFSM(&recorder{}, newFault(), nil), logs, votes, raft.NewInmemSnapshotStore(), victim)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { r.Shutdown().Error() }()
	wait.Until(t, "leadership", func() bool { return r.State() == raft.Leader && answer(r.Barrier(time.Second)) == nil })
	next := r.CurrentTerm() + 1
	var resp raft.AppendEntriesResponse
	if err := one.AppendEntries("aa", victim.LocalAddr(), heartbeat(one, "bb", next), &resp); err != nil {
		t.Fatal(err)
	}
	data := []byte("own command")
	err = answer(r.ApplyLog(raft.Log{Data: data, Extensions: mark("aa", data)}, time.Second))
	last, _ := logs.LastIndex()
	for i := uint64(1); i <= last; i++ {
		var l raft.Log
		if err := logs.GetLog(i, &l); err != nil {
			t.Fatal(err)
		}
		wrote = wrote || l.Type == raft.LogCommand && l.Term == next
	}
	return wrote, err
}

// answer waits for f, but not for ever: a leader that steps down leaves futures
// without an answer.
func answer(f raft.Future) error {
	done := make(chan error, 1)
	go func() { done <- f.Error() }()
	select {
	case err := <-done:
		return err
	case <-time.After(2 * time.Second):
		return errors.New("no answer")
	}
}

// agree plays a follower that votes for everybody and has everything.
func agree(n *raft.NetworkTransport, stop <-chan struct{}) {
	for {
		select {
		case <-stop:
			return
		case rpc := <-n.Consumer():
			h := raft.RPCHeader{ProtocolVersion: 3}
			switch c := rpc.Command.(type) {
			case *raft.RequestPreVoteRequest:
				rpc.Respond(&raft.RequestPreVoteResponse{RPCHeader: h, Term: c.Term, Granted: true}, nil)
			case *raft.RequestVoteRequest:
				rpc.Respond(&raft.RequestVoteResponse{RPCHeader: h, Term: c.Term, Granted: true}, nil)
			case *raft.AppendEntriesRequest:
				rpc.Respond(&raft.AppendEntriesResponse{RPCHeader: h, Term: c.Term, LastLog: c.PrevLogEntry + uint64(len(c.Entries)), Success: true}, nil)
			default:
				rpc.Respond(nil, errors.New("not expected"))
			}
		}
	}
}

func TestHeartbeatDoesNotOvertakeTheMainLoop(t *testing.T) {
	t.Parallel()
	attempts := 5
	for range attempts {
		n, _ := testNetwork(t, "aa", "127.0.0.1:0")
		store := raft.NewInmemStore()
		if wrote, err := staleWrite(t, n, store, store); wrote || err == nil {
			t.Fatalf("a deposed leader wrote in its successor's term (err %v)", err)
		}
	}
}

// TestStockTransportWritesInAForeignTerm is the negative control of the test
// above: the day it fails, the library has the fix and the override may go.
func TestStockTransportWritesInAForeignTerm(t *testing.T) {
	t.Parallel()
	for range 20 {
		store := raft.NewInmemStore()
		if wrote, _ := staleWrite(t, stockTransport(t, "aa"), store, store); wrote {
			return
		}
	}
	t.Error("hashicorp/raft #695 no longer shows: is it fixed in this version?")
}

// TestGuardStopsAWriteInAForeignTerm shows the second line of defence on its own.
func TestGuardStopsAWriteInAForeignTerm(t *testing.T) {
	t.Parallel()
	for range 20 {
		n := stockTransport(t, "aa")
		g, _ := newGuard(t)
		g.addr = string(n.LocalAddr())
		wrote, _ := staleWrite(t, n, g, g.votes)
		if wrote {
			t.Fatal("the guard let it through")
		}
		if errors.Is(g.fault.get(), errNotElected) {
			return
		}
	}
	t.Error("the guard was never asked")
}

func TestHeartbeatHandlerIsNotInstalled(t *testing.T) {
	t.Parallel()
	from := stockTransport(t, "bb")
	for name, control := range map[string]bool{"network": false, "stock transport": true} {
		var to raft.Transport
		if to, _ = testNetwork(t, "aa", "127.0.0.1:0"); control {
			to = stockTransport(t, "aa")
		}
		fast := make(chan struct{}, 1)
		to.SetHeartbeatHandler(func(rpc raft.RPC) {
			fast <- struct{}{}
			rpc.Respond(&raft.AppendEntriesResponse{}, nil)
		})
		main := make(chan struct{}, 1)
		go func() {
			select {
			case rpc := <-to.Consumer():
				main <- struct{}{}
				rpc.Respond(&raft.AppendEntriesResponse{}, nil)
			case <-t.Context().Done():
			}
		}()
		if err := from.AppendEntries("aa", to.LocalAddr(), heartbeat(from, "bb", 7), &raft.AppendEntriesResponse{}); err != nil {
			t.Fatal(err)
		}
		if len(fast) != map[bool]int{true: 1}[control] || len(main) != map[bool]int{false: 1}[control] {
			t.Errorf("%s: %d off the main loop, %d on it", name, len(fast), len(main))
		}
	}
	if _, ok := any(&network{}).(raft.WithPreVote); !ok {
		t.Error("pre-vote is lost")
	}
}

func TestMessagesThatAreNotTaken(t *testing.T) {
	t.Parallel()
	n, count := testNetwork(t, "aa", "127.0.0.1:0")
	seen := make(chan any, 100)
	go func() {
		for {
			select {
			case rpc := <-n.Consumer():
				seen <- rpc.Command
				rpc.Respond(&raft.AppendEntriesResponse{Success: true}, nil)
			case <-n.done:
				return
			}
		}
	}()
	from := stockTransport(t, "bb")
	config := raft.EncodeConfiguration(raft.Configuration{Servers: []raft.Server{{ID: "aa", Address: "a:1"}}})
	with := func(logs ...*raft.Log) *raft.AppendEntriesRequest {
		r := heartbeat(from, "bb", 7)
		r.PrevLogEntry, r.Entries = 4, logs
		return r
	}
	good := command(5, 7, "bb")
	for name, req := range map[string]*raft.AppendEntriesRequest{
		"a heartbeat":     heartbeat(from, "bb", 7),
		"a command":       with(good, command(6, 7, "bb")),
		"a configuration": with(&raft.Log{Index: 5, Term: 7, Type: raft.LogConfiguration, Data: config}),
	} {
		if err := from.AppendEntries("aa", n.LocalAddr(), req, &raft.AppendEntriesResponse{}); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		<-seen
	}
	damaged := command(5, 7, "bb")
	damaged.Data = []byte("tada")
	for name, req := range map[string]*raft.AppendEntriesRequest{
		"another's name":            heartbeat(from, "cc", 7),
		"no name":                   heartbeat(from, "", 7),
		"a hole":                    with(command(6, 7, "bb")),
		"a repetition":              with(good, good),
		"an entry from the future":  with(command(5, 8, "bb")),
		"no entry":                  with(nil),
		"a damaged command":         with(damaged),
		"a malformed configuration": with(&raft.Log{Index: 5, Term: 7, Type: raft.LogConfiguration, Data: []byte("\xc1")}),
		"an empty configuration":    with(&raft.Log{Index: 5, Term: 7, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(raft.Configuration{})}),
		"an obsolete entry":         with(&raft.Log{Index: 5, Term: 7, Type: raft.LogRemovePeerDeprecated}),
		"an unknown entry":          with(&raft.Log{Index: 5, Term: 7, Type: 99}),
	} {
		if err := from.AppendEntries("aa", n.LocalAddr(), req, &raft.AppendEntriesResponse{}); err == nil {
			t.Errorf("%s was taken", name)
		}
	}
	snap := &raft.InstallSnapshotRequest{RPCHeader: heartbeat(from, "bb", 7).RPCHeader, Term: 7, Size: 3, Configuration: []byte("\xc1")}
	if err := from.InstallSnapshot("aa", n.LocalAddr(), snap, &raft.InstallSnapshotResponse{}, strings.NewReader("abc")); err == nil {
		t.Error("a snapshot was taken")
	}
	if got := count.refusedRPCs.Load(); got != 12 {
		t.Errorf("%d messages refused", got)
	}
	for _, who := range []exchange.Dept{"dd", ""} {
		if err := stockTransport(t, who).AppendEntries("aa", n.LocalAddr(), heartbeat(from, string(who), 7), &raft.AppendEntriesResponse{}); err == nil {
			t.Errorf("%q is not a voter and was heard", who)
		}
	}
	if got := count.refusedPeers.Load(); got != 2 {
		t.Errorf("%d connections refused", got)
	}
	if len(seen) != 0 {
		t.Errorf("raft saw %T", <-seen)
	}
}

func TestOnePeerHoldsFewConnections(t *testing.T) {
	t.Parallel()
	n, _ := testNetwork(t, "aa", "127.0.0.1:0")
	var conns []net.Conn
	for i := range maxConnsPerPeer + 1 {
		c, err := dialAs(clusterOf(t), "bb")(t.Context(), string(n.LocalAddr()), "")
		if err != nil {
			t.Fatal(i, err)
		}
		defer c.Close()
		conns = append(conns, c)
	}
	conns[0].SetReadDeadline(time.Now().Add(wait.Timeout))
	if _, err := conns[0].Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("the oldest connection must be pushed out: %v", err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	conns[5].SetReadDeadline(time.Now().Add(wait.Timeout))
	if _, err := conns[5].Read(make([]byte, 1)); err == nil || errors.Is(err, net.ErrClosed) {
		t.Errorf("connections must end with the network: %v", err)
	}
	if err := n.Close(); err != nil {
		t.Error(err)
	}
}

func TestVotesFileIsPrivateAndAlone(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s, err := openStable(filepath.Join(dir, "votes"), newFault(), func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	vote(t, s, 1, "aa:1")
	files, err := os.ReadDir(dir)
	if err != nil || len(files) != 1 {
		t.Fatalf("%v, %v", files, err)
	}
	if info, err := files[0].Info(); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("mode %v, %v", info.Mode(), err)
	}
}
