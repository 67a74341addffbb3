package replica

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"xinqiao/exchange/testkit/wait"
)

// TestSenderEndsBehindARefusal does with a pipeline what raft does when a follower
// refuses: nobody takes the answers any more. The sender must come back; on the
// stock transport, the control, it stays.
func TestSenderEndsBehindARefusal(t *testing.T) {
	t.Parallel()
	from, _ := testNetwork(t, "aa", "127.0.0.1:0")
	for name, c := range map[string]struct {
		open  func(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error)
		stays bool
	}{
		"own":   {from.AppendEntriesPipeline, false},
		"stock": {from.NetworkTransport.AppendEntriesPipeline, true},
	} {
		t.Run(name, func(t *testing.T) {
			to := stockTransport(t, "bb")
			stop := make(chan struct{})
			defer close(stop)
			go balk(to, stop)
			p, err := c.open("bb", to.LocalAddr())
			if err != nil {
				t.Fatal(err)
			}
			go func() {
				for answer := range p.Consumer() {
					if !answer.Response().Success {
						return
					}
				}
			}()
			ended := make(chan error, 1)
			go func() {
				args := heartbeat(from.NetworkTransport, "aa", 7)
				args.Entries = []*raft.Log{{Index: 1, Term: 7}}
				for {
					if _, err := p.AppendEntries(args, &raft.AppendEntriesResponse{}); err != nil {
						ended <- err
						return
					}
				}
			}()
			limit := wait.Timeout
			if c.stays {
				limit = time.Second
			}
			select {
			case err := <-ended:
				if c.stays {
					t.Errorf("the sender came back with %v", err)
				}
			case <-time.After(limit):
				if !c.stays {
					t.Error("the sender is stuck")
				}
			}
			if err := p.Close(); err != nil {
				t.Error(err)
			}
			if c.stays {
				<-ended
			}
		})
	}
}

// TestFollowersHearOfACommit: a follower is told at once what is committed, and only
// about positions that it is asked to compare in the same message.
func TestFollowersHearOfACommit(t *testing.T) {
	t.Parallel()
	from, _ := testNetwork(t, "aa", "127.0.0.1:0")
	to := stockTransport(t, "bb")
	heard := make(chan *raft.AppendEntriesRequest, 8)
	stop := make(chan struct{})
	defer close(stop)
	go func() {
		for {
			select {
			case rpc := <-to.Consumer():
				heard <- rpc.Command.(*raft.AppendEntriesRequest)
				rpc.Respond(&raft.AppendEntriesResponse{Term: 7, Success: true}, nil)
			case <-stop:
				return
			}
		}
	}()
	p, err := from.AppendEntriesPipeline("bb", to.LocalAddr())
	if err != nil {
		t.Fatal(err)
	}
	from.committed(1, false) // nothing was sent yet, so there is nothing to say
	args := heartbeat(from.NetworkTransport, "aa", 7)
	args.PrevLogEntry, args.PrevLogTerm, args.LeaderCommitIndex = 3, 6, 3
	args.Entries = []*raft.Log{{Index: 4, Term: 7}, {Index: 5, Term: 7}}
	if _, err := p.AppendEntries(args, &raft.AppendEntriesResponse{}); err != nil {
		t.Fatal(err)
	}
	if got := <-heard; len(got.Entries) != 2 {
		t.Fatalf("heard %+v first", got)
	}
	<-p.Consumer()
	for _, c := range []struct{ committed, want uint64 }{{4, 4}, {4, 0}, {9, 5}, {9, 0}} {
		from.committed(c.committed, false)
		limit := wait.Timeout
		if c.want == 0 {
			limit = time.Second
		}
		select {
		case got := <-heard:
			if len(got.Entries) != 0 || got.Term != 7 || got.PrevLogEntry != 5 || got.PrevLogTerm != 7 || got.LeaderCommitIndex != c.want {
				t.Errorf("%d is committed: the follower hears %+v, want position %d", c.committed, got, c.want)
			}
			<-p.Consumer()
		case <-time.After(limit):
			if c.want != 0 {
				t.Errorf("%d is committed: the follower hears nothing", c.committed)
			}
		}
	}
	// What was committed while raft made a message that does not say so is added to that message.
	args.PrevLogEntry, args.PrevLogTerm, args.Entries = 5, 7, []*raft.Log{{Index: 6, Term: 7}, {Index: 7, Term: 7}}
	if _, err := p.AppendEntries(args, &raft.AppendEntriesResponse{}); err != nil {
		t.Fatal(err)
	}
	if got := <-heard; got.LeaderCommitIndex != 7 || len(got.Entries) != 2 {
		t.Errorf("the follower hears %+v, want position 7", got)
	}
	<-p.Consumer()
	// What is committed while somebody sends is said behind that, once.
	args.PrevLogEntry, args.LeaderCommitIndex, args.Entries = 7, 9, []*raft.Log{{Index: 8, Term: 7}, {Index: 9, Term: 7}, {Index: 10, Term: 7}, {Index: 11, Term: 7}}
	if _, err := p.AppendEntries(args, &raft.AppendEntriesResponse{}); err != nil {
		t.Fatal(err)
	}
	<-heard
	<-p.Consumer()
	sending := &p.(*pipeline).sending
	sending.Lock()
	from.committed(10, false)
	from.committed(11, false)
	sending.Unlock()
	if got := <-heard; got.LeaderCommitIndex != 11 {
		t.Errorf("the follower hears %+v, want position 11", got)
	}
	if err := p.Close(); err != nil || len(from.pipelines) != 0 {
		t.Errorf("%d pipelines are left, %v", len(from.pipelines), err)
	}
}
