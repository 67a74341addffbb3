package replica

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// recordedPipeline keeps the commit index of each message. It replaces a socket so that the test can use virtual time.
type recordedPipeline struct {
	raft.AppendPipeline
	commits []uint64
}

func (r *recordedPipeline) AppendEntries(args *raft.AppendEntriesRequest,
	_ *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	r.commits = append(r.commits, args.LeaderCommitIndex)
	return nil, nil
}

func TestNonVoterGetsOneMessagePerCommand(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sent := &recordedPipeline{}
		p := &pipeline{AppendPipeline: sent, follower: &follower{}, advanced: make(chan struct{}, 1),
			silentIn: new(network).silentIn, holdTime: func() time.Duration { return 0 }}
		n := &network{pipelines: map[*pipeline]bool{p: true}}
		send := func(index uint64, wantDelay time.Duration) {
			t.Helper()
			began := time.Now()
			_, err := p.AppendEntries(&raft.AppendEntriesRequest{Entries: []*raft.Log{{Index: index}}}, nil)
			synctest.Wait()
			if err != nil || time.Since(began) != wantDelay ||
				len(sent.commits) != int(index) || sent.commits[index-1] != 1 {
				t.Errorf("entry %d: commit indices %v after %v, %v", index, sent.commits, time.Since(began), err)
			}
		}
		p.follower.nonVoter.Store(true)
		time.AfterFunc(time.Millisecond, func() { n.committed(1, false) })
		send(1, time.Millisecond)
		send(2, maxHold) // nothing is committed without this node
		p.follower.nonVoter.Store(false)
		send(3, 0)
	})
}

func TestHeartbeatWaitsForSilence(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &network{cfg: netConfig{Heartbeat: time.Second, Voter: func(d exchange.Dept) bool { return d == "aa" }}}
		pauses := map[raft.ServerID]time.Duration{"aa": 150 * time.Millisecond, "dd": 550 * time.Millisecond}
		for id, want := range pauses {
			var f follower
			f.responded.Store(new(time.Now().Add(-50 * time.Millisecond)))
			if got := n.heartbeatPause(id, &f); got != 0 {
				t.Errorf("%s: after a failed heartbeat the next waits %v", id, got)
			}
			f.alive.Store(true)
			if got := n.heartbeatPause(id, &f); got != want || f.nonVoter.Load() != (id == "dd") {
				t.Errorf("%s: waits %v, want %v; non-voter: %v", id, got, want, f.nonVoter.Load())
			}
		}
	})
}
