package replica

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

// proposeMany has frames committed and returns them.
func (c *cluster) proposeMany(name string, n int) (acked []string) {
	c.t.Helper()
	for i := range n {
		f := fmt.Sprintf("%s-%d", name, i)
		c.propose(c.leader(), f)
		acked = append(acked, f)
	}
	return acked
}

// shorten has d's node give up the front of its raft log.
func (c *cluster) shorten(d exchange.Dept) {
	c.t.Helper()
	wait.Until(c.t, "a shorter log on "+string(d), func() bool {
		n := c.node(d)
		if err := n.raft.Snapshot().Error(); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
			c.t.Fatalf("%s: snapshot: %v", d, err)
		}
		first, err := n.log.FirstIndex()
		if err != nil {
			c.t.Fatal(err)
		}
		return first > 10
	})
}

// TestNodesBehindASnapshotCatchUp: a voter that was down and a replica that is new
// fetch the ledger when the log that they lack is gone, also when nobody answers at
// first; then the log goes on, on every node with the same positions.
func TestNodesBehindASnapshotCatchUp(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.keepLog, c.offline = 10, 2
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		c.start(d)
	}
	acked := append([]string{"genesis"}, c.proposeMany("one", 5)...)
	c.kill("cc")
	acked = append(acked, c.proposeMany("two", 60)...)
	c.shorten("aa")
	c.shorten("bb")
	c.start("cc")
	c.start("dd")
	acked = append(acked, c.proposeMany("three", 3)...)
	c.wantSame(acked, "aa", "bb", "cc", "dd")
	c.mu.Lock()
	fetched := maps.Clone(c.fetched)
	c.mu.Unlock()
	for _, d := range []exchange.Dept{"cc", "dd"} {
		if fetched[d] < c.offline+1 {
			t.Errorf("%s has fetched the ledger %d times", d, fetched[d])
		}
		if s := c.nodes[d].Stats(); s.Fetched == 0 || s.Snapshots == 0 || s.LogEntries == 0 || s.LogEntries >= s.LastIndex {
			t.Errorf("%s: %+v", d, s)
		}
	}
	if fetched["aa"]+fetched["bb"] > 0 {
		t.Errorf("those that had it fetched the ledger: %v", fetched)
	}
}

// TestRestartBehindSnapshot: a whole cluster comes back on snapshots and what is
// left of its logs.
func TestRestartBehindSnapshot(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.keepLog = 10
	voters := []exchange.Dept{"aa", "bb", "cc"}
	for _, d := range voters {
		c.start(d)
	}
	acked := append([]string{"genesis"}, c.proposeMany("one", 60)...)
	c.wantSame(acked, voters...)
	for _, d := range voters {
		c.shorten(d)
	}
	for _, d := range voters {
		c.kill(d)
	}
	for _, d := range voters {
		c.start(d)
	}
	acked = append(acked, c.proposeMany("two", 30)...)
	c.wantSame(acked, voters...)
}

// TestLedgerBehindSnapshotDoesNotStart: what the log no longer has must be in the
// ledger, or a part of it would be missing for ever.
func TestLedgerBehindSnapshotDoesNotStart(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.keepLog = 10
	for _, d := range []exchange.Dept{"aa", "bb"} {
		c.start(d)
	}
	c.proposeMany("one", 60)
	c.shorten("bb")
	c.kill("bb")
	n := c.nodes["bb"]
	older := &recorder{}
	part := mustEncode(t, recorded{Applied: 12, Frames: 3})
	if err := errors.Join(older.copyFrom(n.applier, part), older.TakeUp(part)); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(c.config(n), older, c, listen(t, c.name, "bb", "127.0.0.1:0"), dialAs(c.name, "bb")); !errors.Is(err, ErrLedgerBehind) {
		t.Errorf("opened: %v", err)
	}
}

// leftBehind returns a cluster of three that has gone on without cc.
func leftBehind(t *testing.T) (c *cluster, acked []string) {
	t.Helper()
	c = newCluster(t)
	c.keepLog = 10
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		c.start(d)
	}
	acked = append([]string{"genesis"}, c.proposeMany("one", 5)...)
	c.wantSame(acked, "aa", "bb", "cc")
	c.kill("cc")
	acked = append(acked, c.proposeMany("two", 60)...)
	return c, acked
}

// TestCrashBetweenSnapshotAndLog: a node that took another's snapshot and crashed
// before its own log was cleared goes on behind the snapshot.
func TestCrashBetweenSnapshotAndLog(t *testing.T) {
	t.Parallel()
	c, acked := leftBehind(t)
	c.shorten(c.leader())
	leader, behind := c.nodes[c.leader()], c.nodes["cc"]
	list, err := os.ReadDir(filepath.Join(leader.dir, "snapshots"))
	if err != nil || len(list) == 0 {
		t.Fatal(err)
	}
	newest := list[len(list)-1].Name()
	if err := os.CopyFS(filepath.Join(behind.dir, "snapshots", newest), os.DirFS(filepath.Join(leader.dir, "snapshots", newest))); err != nil {
		t.Fatal(err)
	}
	_, r, err := mustSnapshots(t, behind.dir).Open(newest)
	if err != nil {
		t.Fatal(err)
	}
	manifest, err := readManifest(r)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(r.Close(), behind.applier.copyFrom(leader.applier, manifest)); err != nil {
		t.Fatal(err)
	}
	c.start("cc")
	acked = append(acked, c.proposeMany("three", 5)...)
	c.wantSame(acked, "aa", "bb", "cc")
}

// TestCrashBetweenLedgerAndSnapshot: a node that has fetched the ledger and crashed
// before raft had the snapshot comes back, and is offered it again.
func TestCrashBetweenLedgerAndSnapshot(t *testing.T) {
	t.Parallel()
	c, acked := leftBehind(t)
	c.shorten("aa")
	c.shorten("bb")
	from := c.nodes[c.leader()].applier
	manifest, err := from.Manifest()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.nodes["cc"].applier.copyFrom(from, manifest); err != nil {
		t.Fatal(err)
	}
	c.start("cc")
	acked = append(acked, c.proposeMany("three", 3)...)
	c.wantSame(acked, "aa", "bb", "cc")
}

func mustEncode(t *testing.T, m recorded) []byte {
	t.Helper()
	b, err := canon.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func mustSnapshots(t *testing.T, dir string) *raft.FileSnapshotStore {
	t.Helper()
	s, err := raft.NewFileSnapshotStoreWithLogger(dir, 2, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestLogGoesOnlyBehindASnapshot: a prefix may go up to the newest durable snapshot,
// and not one entry further.
func TestLogGoesOnlyBehindASnapshot(t *testing.T) {
	t.Parallel()
	g, _ := newGuard(t)
	for i := range uint64(10) {
		if err := g.StoreLog(command(i+1, 1, "bb")); err != nil {
			t.Fatal(err)
		}
	}
	g.applied.Store(8)
	g.kept.Store(5)
	if err := g.DeleteRange(1, 5); err != nil {
		t.Errorf("in front of the snapshot: %v", err)
	}
	for index, want := range map[uint64]error{5: raft.ErrLogNotFound, 6: nil} {
		if err := g.GetLog(index, &raft.Log{}); !errors.Is(err, want) {
			t.Errorf("entry %d: %v", index, err)
		}
	}
	if err := g.DeleteRange(6, 6); !errors.Is(err, errCommitted) {
		t.Errorf("behind it: %v", err)
	}
	g.fault = newFault()
	if err := g.DeleteRange(6, 10); !errors.Is(err, errCommitted) {
		t.Errorf("committed and not: %v", err)
	}
}

// TestSnapshotsArrive: what another node may send as a snapshot, and what becomes
// of it.
func TestSnapshotsArrive(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.offline = 1 << 30
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		c.start(d)
	}
	c.proposeMany("one", 3)
	leader := c.leader()
	victim, other := exchange.Dept("aa"), exchange.Dept("bb")
	if leader == "aa" {
		victim, other = "bb", "cc"
	} else if leader == "bb" {
		other = "cc"
	}
	v := c.node(victim)
	wait.Until(t, "the leader's name", func() bool { return v.Leader() == leader })
	manifest := mustEncode(t, recorded{Applied: 1 << 40, Frames: 1 << 20})
	for name, tc := range map[string]struct {
		from exchange.Dept
		body string
		want error
	}{
		"by somebody who does not lead": {other, string(manifest), errRPC},
		"of what is not here":           {leader, string(manifest), errBehind},
		"that is no manifest":           {leader, "abc", nil},
		"that is too long":              {leader, strings.Repeat("a", maxManifest+2), errRPC},
	} {
		rpc := raft.RPC{Reader: strings.NewReader(tc.body)}
		if err := v.arriving(tc.from, &rpc); err == nil || tc.want != nil && !errors.Is(err, tc.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
	wait.Until(t, "one attempt to fetch", func() bool { c.mu.Lock(); defer c.mu.Unlock(); return c.fetched[victim] == 1 })
	have, err := v.applier.Manifest()
	if err != nil {
		t.Fatal(err)
	}
	rpc := raft.RPC{Reader: strings.NewReader(string(have))}
	if err := v.arriving(leader, &rpc); err != nil {
		t.Errorf("what is here: %v", err)
	}
	if b, err := readManifest(rpc.Reader); err != nil || string(b) != string(have) {
		t.Errorf("raft is given %q, %v", b, err)
	}
}

// TestFailedSnapshotStopsTheNode: a disk that does not take a snapshot is not
// believed with the log either.
func TestFailedSnapshotStopsTheNode(t *testing.T) {
	t.Parallel()
	dir, f := t.TempDir(), newFault()
	g, _ := newGuard(t)
	s, _, err := openSnapshots(dir, hclog.NewNullLogger(), g.kept, &counters{}, f, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(dir, "snapshots")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "snapshots"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	create := func() error {
		_, err := s.Create(raft.SnapshotVersionMax, 7, 1, raft.Configuration{}, 1, nil)
		return err
	}
	if err := create(); !errors.Is(err, errDisk) || !errors.Is(f.get(), errDisk) {
		t.Errorf("%v, fault %v", err, f.get())
	}
	if err := create(); !errors.Is(err, errDisk) {
		t.Errorf("after the fault: %v", err)
	}
	if got := g.kept.Load(); got != 0 {
		t.Errorf("the log may go up to %d", got)
	}
}

// slowDisk is a ledger whose disk does not follow.
type slowDisk struct{ *recorder }

func (slowDisk) AwaitFlushed(ctx context.Context, _ uint64) error {
	<-ctx.Done()
	return ctx.Err()
}

// TestSnapshotWaitsForTheLedger: the log stays as long as the ledger's disk does not
// have what it would have to stand for.
func TestSnapshotWaitsForTheLedger(t *testing.T) {
	t.Parallel()
	done := make(chan struct{})
	m := newFSM(slowDisk{&recorder{}}, newFault(), done)
	s, err := m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(10*time.Millisecond, func() { close(done) })
	if err := s.Persist(nil); !errors.Is(err, context.Canceled) {
		t.Errorf("persisted: %v", err)
	}
}

// TestRecoverBehindSnapshot: a node whose log no longer has the configuration goes on
// alone by the one that its snapshot has.
func TestRecoverBehindSnapshot(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.keepLog = 10
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		c.start(d)
	}
	acked := append([]string{"genesis"}, c.proposeMany("one", 60)...)
	c.wantSame(acked, "aa", "bb", "cc")
	c.shorten("cc")
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		c.kill(d)
	}
	n := c.nodes["cc"]
	term, index := c.end(t, n)
	if err := Recover(n.dir, Recovery{Self: "cc", Term: term, Index: index, Order: []byte("order")}); err != nil {
		t.Fatal(err)
	}
	c.sign("cc")
	cfg := c.config(n)
	cfg.Recovered = func(order []byte) (bool, error) { return slices.Contains(n.applier.all(), string(order)), nil }
	r, err := Open(cfg, n.applier, c, listen(t, c.name, "cc", n.addr), dialAs(c.name, "cc"))
	if err != nil {
		t.Fatal(err)
	}
	c.mu.Lock()
	n.Replica = r
	c.mu.Unlock()
	c.propose("cc", "two")
	c.wantSame(append(acked, "order", "two"), "cc")
}

// TestRejoinBehindSnapshot: a voter that has forgotten is given a snapshot, and votes
// again although nothing is written meanwhile.
func TestRejoinBehindSnapshot(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.keepLog = 10
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		c.start(d)
	}
	acked := append([]string{"genesis"}, c.proposeMany("one", 60)...)
	c.wantSame(acked, "aa", "bb", "cc")
	c.kill("cc")
	c.shorten("aa")
	c.shorten("bb")
	if _, err := Rejoin(c.nodes["cc"].dir); err != nil {
		t.Fatal(err)
	}
	if err := c.open("cc"); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "cc in elections again", func() bool { return !c.node("cc").mute.muted() })
	if s := c.node("cc").Stats(); s.Snapshots == 0 {
		t.Errorf("it was given the log: %+v", s)
	}
	c.wantSame(acked, "aa", "bb", "cc")
}
