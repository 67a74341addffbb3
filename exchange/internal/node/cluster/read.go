package cluster

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
)

const (
	// askAllAfter is how long the known leader has to respond before every voter is asked whether it leads.
	askAllAfter      = time.Second
	findLeaderWithin = 2 * time.Second
	readLagWithin    = 5 * time.Second
)

// Read runs read once this replica has caught up with the leader, and fails if the replica stays behind. If no leader
// can be reached, the ledger stays readable, but "not found" becomes a retryable error.
func (c *Cluster) Read(ctx context.Context, read func() error) error {
	size, led := c.findLeader(ctx)
	waiting, cancel := context.WithTimeout(ctx, readLagWithin)
	defer cancel()
	lag := c.host.Ledger.AwaitVerified(waiting, size) // a halted ledger stays open for inspection
	if errors.Is(lag, context.DeadlineExceeded) {
		return behind("this node's ledger is behind the leader's")
	}
	err := read()
	if exchange.Is(err, exchange.NotFound) && (!led || lag != nil) {
		return behind("nothing was found, but this node cannot confirm that its ledger is up to date")
	}
	return err
}

// Isolated reports whether this node cannot catch up, because its ledger has halted or it reaches no majority of
// the voters. A node that only awaits an election is not isolated.
func (c *Cluster) Isolated(ctx context.Context) bool {
	if c.host.Ledger.Halted() != nil {
		return true
	}
	if c.Replica.Leader() != "" {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, findLeaderWithin)
	defer cancel()
	var asking sync.WaitGroup
	var margin atomic.Int64 // voters that respond, less those that do not
	for dept, member := range c.host.Members() {
		if member.Voter {
			asking.Go(func() {
				if c.responds(ctx, dept) {
					margin.Add(1)
				} else {
					margin.Add(-1)
				}
			})
		}
	}
	asking.Wait()
	return margin.Load() <= 0
}

func (c *Cluster) responds(ctx context.Context, dept exchange.Dept) bool {
	if dept == c.host.Config.Department {
		return true
	}
	_, err := c.host.Peers.Status(ctx, dept)
	return err == nil
}

func behind(msg string) error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "node.Read", Msg: msg,
		Hint: "retry shortly; the node must be able to reach the other nodes"}
}

// findLeader returns the size of the leader's ledger. It also asks the other voters, because a node whose Raft
// connection has stalled knows no leader.
func (c *Cluster) findLeader(ctx context.Context) (size uint64, found bool) {
	known, cancel := context.WithTimeout(ctx, askAllAfter)
	defer cancel()
	if size, err := c.leadersSize(known); err == nil {
		return size, true
	}
	ctx, stop := context.WithTimeout(ctx, findLeaderWithin)
	defer stop()
	var asking sync.WaitGroup
	var leaders atomic.Uint64
	for dept, member := range c.host.Members() {
		if member.Voter && dept != c.host.Config.Department {
			asking.Go(func() {
				if s, err := c.host.Peers.Status(ctx, dept); err == nil && s.Leader == dept && !s.Halted {
					leaders.Store(s.Size)
					stop()
				}
			})
		}
	}
	asking.Wait()
	return leaders.Load(), leaders.Load() > 0
}
