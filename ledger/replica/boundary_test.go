package replica

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// The test acts as the leader of a follower whose log starts after a restored snapshot, then after a received one.
func TestAppendAtSnapshotBoundary(t *testing.T) {
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c := newCluster(t)
	c.start("aa")
	c.start("bb")
	c.propose("aa", "one")
	c.wantSame([]string{"genesis", "one"}, "aa", "bb")
	saved := c.save("bb")
	c.kill("aa")
	c.kill("bb")
	c.restore("bb", saved)
	n := c.nodes["bb"]
	cfg := c.config(n)
	cfg.Heartbeat = time.Hour // the test sends no heartbeats
	follower, err := Open(cfg, n.applier, c, listen(t, c.name, "bb", n.addr), dialAs(c.name, "bb"))
	check(err)
	defer func() { check(follower.Abandon()) }()

	leader := c.stock("cc")
	address := raft.ServerAddress(n.addr)
	accepts := func(previous Place, term uint64) bool {
		request := heartbeat(leader, "cc", term)
		request.PrevLogEntry = previous.Index
		request.PrevLogTerm = previous.Term
		request.Entries = []*raft.Log{command(previous.Index+1, term, "cc")}
		var response raft.AppendEntriesResponse
		check(leader.AppendEntries("bb", address, request, &response))
		return response.Success
	}
	appendAfter := func(snapshot Place) {
		t.Helper()
		for _, step := range []struct {
			name     string
			previous Place
			term     uint64
			want     bool
		}{
			{"the first entry", snapshot, snapshot.Term + 1, true},
			{"a retry after a lost response", snapshot, snapshot.Term + 1, true},
			{"another history", Place{Index: snapshot.Index, Term: snapshot.Term + 1}, snapshot.Term + 2, false},
			{"an earlier index", Place{Index: snapshot.Index - 1, Term: snapshot.Term}, snapshot.Term + 2, false},
			{"a new leader's replacement", snapshot, snapshot.Term + 2, true},
			{"the next entry", Place{Index: snapshot.Index + 1, Term: snapshot.Term + 2}, snapshot.Term + 2, true},
		} {
			if got := accepts(step.previous, step.term); got != step.want {
				t.Errorf("%s: accepted is %v, want %v", step.name, got, step.want)
			}
		}
	}
	appendAfter(saved.place)

	received := Place{Index: saved.place.Index + 100, Term: saved.place.Term + 2}
	check(leader.InstallSnapshot("bb", address, &raft.InstallSnapshotRequest{
		RPCHeader: heartbeat(leader, "cc", received.Term).RPCHeader, SnapshotVersion: raft.SnapshotVersionMax,
		Term: received.Term, LastLogIndex: received.Index, LastLogTerm: received.Term,
		Configuration: saved.place.Voters, ConfigurationIndex: 1, Size: int64(len(saved.manifest)),
	}, new(raft.InstallSnapshotResponse), bytes.NewReader(saved.manifest)))
	appendAfter(received)
}

func TestBoundaryEntryCannotBeReplicated(t *testing.T) {
	t.Parallel()
	request := &raft.AppendEntriesRequest{Term: 2, PrevLogEntry: 6, Entries: []*raft.Log{boundaryEntry(7, 2)}}
	if err := acceptableEntries(request); !errors.Is(err, errRPC) {
		t.Errorf("got %v, want %v", err, errRPC)
	}
}
