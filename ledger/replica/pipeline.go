package replica

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// AppendEntriesPipeline implements raft.Transport.
func (n *network) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	to, err := n.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	p := &pipeline{AppendPipeline: to, answers: make(chan raft.AppendFuture), over: make(chan struct{}),
		follower: n.follower(id), silentIn: n.silentIn, advanced: make(chan struct{}, 1),
		dept: departmentOf(exchange.Dept(id)), id: id, lease: &n.lease}
	p.holdTime = func() time.Duration { return n.holdTime(id, p.follower) }
	go p.pass()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.pipelines[p] = true
	p.end = sync.OnceFunc(func() {
		close(p.over)
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.pipelines, p)
	})
	return p, nil
}

// committed tells the followers how far the log is committed. Raft does so with the
// next entry or after CommitTimeout, and until then an entry is unknown to be
// committed on the very node that wrote it. If more commands are queued, their messages carry the news.
func (n *network) committed(index uint64, more bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for p := range n.pipelines {
		p.newest.Store(index)
		select {
		case p.advanced <- struct{}{}:
		default:
		}
		if !more && p.holdTime() <= 0 {
			go p.deliver()
		}
	}
}

// pipeline closes itself behind a refusal. In hashicorp/raft v1.8.0 the reader of the
// answers leaves when a follower refuses or is gone, while the sender may be waiting
// for a place in line that only the reader would make; the follower then hears nothing
// more, and Shutdown waits for both for ever.
type pipeline struct {
	raft.AppendPipeline
	answers  chan raft.AppendFuture
	over     chan struct{} // closed by end
	end      func()
	follower *follower
	silentIn func(term uint64) bool
	dept     exchange.Dept
	id       raft.ServerID
	lease    *lease
	holdTime func() time.Duration

	newest   atomic.Uint64 // position that is known to be committed
	advanced chan struct{} // holds one after newest has changed
	telling  atomic.Bool   // somebody waits for sending, and will take the newest with it

	sending sync.Mutex
	// sending protects what follows.
	next   raft.AppendEntriesRequest // what raft would send if it had nothing new
	held   *heldMessage
	failed error // of a message that Raft did not send itself
}

// AppendEntries implements raft.AppendPipeline.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if p.silentIn(args.Term) {
		return nil, errResigned
	}
	p.sending.Lock()
	defer p.sending.Unlock()
	if p.failed != nil {
		return nil, p.failed
	}
	if p.hold(args) {
		return nil, nil // Raft ignores this future, and reads the responses from Consumer
	}
	if p.held != nil {
		args = p.takeHeld()
	}
	if n := len(args.Entries); n > 0 && p.follower.nonVoter.Load() {
		if last := args.Entries[n-1]; last.Type == raft.LogCommand && last.Index > args.LeaderCommitIndex {
			p.awaitCommit(last.Index)
		}
	}
	return p.send(args, resp)
}

// send adds the newest commit index to a request, and sends it. The caller holds sending.
func (p *pipeline) send(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.next = *args
	p.next.Entries = nil
	if n := len(args.Entries); n > 0 {
		p.next.PrevLogEntry = args.Entries[n-1].Index
		p.next.PrevLogTerm = args.Entries[n-1].Term
	}
	args.LeaderCommitIndex = max(args.LeaderCommitIndex, min(p.newest.Load(), p.next.PrevLogEntry))
	p.next.LeaderCommitIndex = args.LeaderCommitIndex
	return p.AppendPipeline.AppendEntries(args, resp)
}

// maxHold bounds awaitCommit, because a node that has just been promoted may be needed for the commit.
const maxHold = 100 * time.Millisecond

// awaitCommit delays a non-voter's entries until they are committed, so that it gets one message instead of two.
func (p *pipeline) awaitCommit(index uint64) {
	for timeout := time.After(maxHold); p.newest.Load() < index; {
		select {
		case <-p.advanced:
		case <-timeout:
			return
		}
	}
}

// deliver sends the held message, or else a new commit index alone. It names no position as committed that
// it has not also asked the follower to compare, since the library (v1.8.0) would
// believe it about entries of another history. It waits for who is sending, since raft
// itself may send nothing more for CommitTimeout.
func (p *pipeline) deliver() {
	if !p.telling.CompareAndSwap(false, true) {
		return
	}
	p.sending.Lock()
	defer p.sending.Unlock()
	p.telling.Store(false)
	args := new(p.next)
	if p.held != nil {
		args = p.takeHeld()
	} else if min(p.newest.Load(), args.PrevLogEntry) <= args.LeaderCommitIndex {
		return
	}
	if p.failed == nil && !p.silentIn(args.Term) {
		_, p.failed = p.send(args, new(raft.AppendEntriesResponse))
	}
}

// Consumer implements raft.AppendPipeline.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.answers }

// pass hands the answers on until one is such that raft reads no more of them.
func (p *pipeline) pass() {
	for {
		select {
		case answer := <-p.AppendPipeline.Consumer():
			p.lease.confirm(p.id, answer.Request(), answer.Response(), answer.Start())
			last := !answer.Response().Success || answer.Response().Term > answer.Request().Term
			select {
			case p.answers <- answer:
			case <-p.over:
				return
			}
			if last {
				_ = p.AppendPipeline.Close() // the sender gets ErrPipelineShutdown
				return
			}
			p.follower.responded.Store(new(time.Now()))
		case <-p.over:
			return
		}
	}
}

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.end()
	return p.AppendPipeline.Close()
}
