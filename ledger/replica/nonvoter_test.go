package replica

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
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
		p := &pipeline{AppendPipeline: sent, follower: &follower{}, advanced: make(chan struct{}, 1)}
		n := &network{pipelines: map[*pipeline]bool{p: true}}
		send := func(index uint64, wantDelay time.Duration) {
			t.Helper()
			began := time.Now()
			_, err := p.AppendEntries(&raft.AppendEntriesRequest{Entries: []*raft.Log{{Index: index}}}, nil)
			synctest.Wait()
			if err != nil || time.Since(began) != wantDelay || len(sent.commits) != int(index) || sent.commits[index-1] != 1 {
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

func TestOnlyNonVotersSkipHeartbeats(t *testing.T) {
	t.Parallel()
	from, _ := testNetwork(t, "aa", "127.0.0.1:0")
	stopped, done := make(chan struct{}), make(chan struct{})
	defer close(done)
	close(stopped) // a heartbeat that would wait fails instead
	from.cfg.ReplicaPause, from.cfg.Stopping = time.Hour, stopped
	to := stockTransport(t, "bb")
	go func() {
		for {
			select {
			case rpc := <-to.Consumer():
				rpc.Respond(&raft.AppendEntriesResponse{Term: 7, Success: true}, nil)
			case <-done:
				return
			}
		}
	}()
	for id, second := range map[raft.ServerID]error{"bb": nil, "dd": raft.ErrTransportShutdown} {
		for i, want := range []error{nil, second} {
			args := heartbeat(from.NetworkTransport, "aa", 7)
			if err := from.AppendEntries(id, to.LocalAddr(), args, &raft.AppendEntriesResponse{}); !errors.Is(err, want) {
				t.Errorf("heartbeat %d to %s: got %v, want %v", i+1, id, err, want)
			}
		}
	}
}
