package replica

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// A bystander gets its entries in the one message that it needs anyway to remember its leader. To Raft that is a
// slower network. See DESIGN.md, "Bystanders".

// maxHeldBytes bounds the commands that wait for one bystander.
const maxHeldBytes = maxBatchBytes

// heldMessage is what a pipeline has taken from Raft and not sent.
type heldMessage struct {
	request raft.AppendEntriesRequest
	bytes   int
	timer   *time.Timer
}

// add merges the next request of the pipeline, which continues where this one ends.
func (h *heldMessage) add(next *raft.AppendEntriesRequest) {
	h.request.Entries = append(h.request.Entries, next.Entries...)
	h.request.LeaderCommitIndex = max(h.request.LeaderCommitIndex, next.LeaderCommitIndex)
	for _, entry := range next.Entries {
		h.bytes += len(entry.Data)
	}
}

// holdTime returns how long messages to a follower may wait from now. It ends before a heartbeat would be due.
func (n *network) holdTime(id raft.ServerID, f *follower) time.Duration {
	if !f.alive.Load() || !n.bystander(id, f) {
		return 0
	}
	return n.timeoutOf(id)*7/10 - time.Since(*f.responded.Load())
}

// longTimeout replaces Config.Heartbeat on a node that neither votes nor cosigns.
func longTimeout(heartbeat time.Duration) time.Duration { return heartbeat * 5 / 2 }

// timeoutOf returns for how long a node remembers a silent leader.
func (n *network) timeoutOf(id raft.ServerID) time.Duration {
	if n.cfg.Observer != nil && n.cfg.Observer(departmentOf(exchange.Dept(id))) {
		return longTimeout(n.cfg.Heartbeat)
	}
	return n.cfg.Heartbeat
}

// UpdateTimeout applies what Config.Observer says of this node. Call it every second.
func (r *Replica) UpdateTimeout() error {
	timeout := r.net.timeoutOf(raft.ServerID(r.cfg.Self))
	c := r.raft.ReloadableConfig()
	// A member that has lost its vote may keep it in Raft for a while, and even lead.
	if c.HeartbeatTimeout == timeout || timeout > r.cfg.Heartbeat && hasVote(r.configuration(), r.cfg.Self) {
		return nil
	}
	c.HeartbeatTimeout = timeout
	c.ElectionTimeout = timeout
	return r.raft.ReloadConfig(c)
}

func (n *network) bystander(id raft.ServerID, f *follower) bool {
	return f.nonVoter.Load() && n.cfg.Bystander != nil && n.cfg.Bystander(departmentOf(exchange.Dept(id)))
}

// hold adds a request to the held message, if it may wait or has to follow one that does. It reports whether the
// message can wait further. The caller holds sending.
func (p *pipeline) hold(args *raft.AppendEntriesRequest) bool {
	wait := p.holdTime()
	if slices.ContainsFunc(args.Entries, func(l *raft.Log) bool { return l.Type != raft.LogCommand }) {
		wait = 0
	}
	if p.held == nil {
		if wait <= 0 {
			return false
		}
		p.held = &heldMessage{request: *args, timer: time.AfterFunc(wait, p.deliver)}
		p.held.request.Entries = nil
	}
	p.held.add(args)
	return wait > 0 && p.held.bytes < maxHeldBytes
}

// takeHeld removes the held message. The caller holds sending.
func (p *pipeline) takeHeld() *raft.AppendEntriesRequest {
	held := p.held
	held.timer.Stop()
	p.held = nil
	return &held.request
}

// Deliver sends a member the entries that wait because it is a bystander. It does not block.
func (r *Replica) Deliver(dept exchange.Dept) {
	r.net.mu.Lock()
	defer r.net.mu.Unlock()
	for p := range r.net.pipelines {
		if p.dept == dept {
			go p.deliver()
		}
	}
}
