package replica

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// batchingLeader is a leader's pipeline to one bystander, in virtual time.
type batchingLeader struct {
	raft.AppendPipeline
	t        *testing.T
	replica  *Replica
	pipe     *pipeline
	involved atomic.Bool
	last     uint64
	sent     []string
	failure  error
}

func newBatchingLeader(t *testing.T) *batchingLeader {
	l := &batchingLeader{t: t}
	f := &follower{}
	f.nonVoter.Store(true)
	f.alive.Store(true)
	f.responded.Store(new(time.Now()))
	n := &network{cfg: netConfig{Heartbeat: time.Second}}
	n.cfg.Bystander = func(exchange.Dept) bool { return !l.involved.Load() }
	l.pipe = &pipeline{AppendPipeline: l, dept: "dd", follower: f, advanced: make(chan struct{}, 1),
		silentIn: n.silentIn, holdTime: func() time.Duration { return n.holdTime("dd", f) }}
	n.pipelines = map[*pipeline]bool{l.pipe: true}
	l.replica = &Replica{net: n}
	return l
}

func (l *batchingLeader) AppendEntries(args *raft.AppendEntriesRequest,
	_ *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	var indices []uint64
	for _, entry := range args.Entries {
		indices = append(indices, entry.Index)
	}
	l.sent = append(l.sent, fmt.Sprintf("%d+%v commit %d", args.PrevLogEntry, indices, args.LeaderCommitIndex))
	return nil, l.failure
}

func (l *batchingLeader) replicate(entry raft.Log) error {
	l.last++
	entry.Index = l.last
	_, err := l.pipe.AppendEntries(
		&raft.AppendEntriesRequest{Term: 1, PrevLogEntry: l.last - 1, Entries: []*raft.Log{&entry}}, nil)
	return err
}

func (l *batchingLeader) expect(messages ...string) {
	l.t.Helper()
	synctest.Wait()
	l.pipe.sending.Lock()
	defer l.pipe.sending.Unlock()
	if !slices.Equal(l.sent, messages) {
		l.t.Errorf("sent %q, want %q", l.sent, messages)
	}
}

func TestBystanderGetsEntriesInBatches(t *testing.T) {
	t.Parallel()
	const both = "0+[1 2] commit 2"
	for name, then := range map[string]func(*batchingLeader){
		"before a heartbeat is due": func(l *batchingLeader) {
			<-time.After(l.replica.net.heartbeatPause("dd", l.pipe.follower) - time.Millisecond)
			l.expect(both)
		},
		"less often if it is an observer": func(l *batchingLeader) {
			l.replica.Deliver("dd")
			l.expect(both)
			l.replica.net.cfg.Observer = func(exchange.Dept) bool { return true }
			l.replicate(raft.Log{})
			<-time.After(1700 * time.Millisecond)
			l.expect(both)
			<-time.After(l.replica.net.heartbeatPause("dd", l.pipe.follower) - time.Millisecond)
			l.expect(both, "2+[3] commit 2")
		},
		"on request": func(l *batchingLeader) {
			l.replica.Deliver("ee")
			l.expect()
			l.replica.Deliver("dd")
			l.expect(both)
		},
		"with an entry that concerns it": func(l *batchingLeader) {
			l.replicate(raft.Log{})
			l.involved.Store(true)
			l.replica.net.committed(3, false)
			l.expect("0+[1 2 3] commit 3")
		},
		"with a change of configuration": func(l *batchingLeader) {
			l.replicate(raft.Log{Type: raft.LogConfiguration})
			l.expect("0+[1 2 3] commit 2")
		},
		"when the batch is full": func(l *batchingLeader) {
			l.replicate(raft.Log{Data: make([]byte, maxHeldBytes)})
			l.replica.net.committed(3, false)
			l.replica.Deliver("dd")
			l.expect("0+[1 2 3] commit 2", "3+[] commit 3")
		},
		"never after the leader has resigned": func(l *batchingLeader) {
			l.replica.net.silentBelow.Store(2)
			<-time.After(time.Second)
			l.expect()
		},
		"and Raft learns of a lost batch": func(l *batchingLeader) {
			l.failure = io.ErrClosedPipe
			l.replica.Deliver("dd")
			l.expect(both)
			if err := l.replicate(raft.Log{}); !errors.Is(err, l.failure) {
				l.t.Errorf("the next entry gets %v", err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newBatchingLeader(t)
				for range 2 {
					l.replicate(raft.Log{})
					l.replica.net.committed(l.last, false)
				}
				l.expect()
				then(l)
			})
		})
	}
}
