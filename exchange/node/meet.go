package node

import (
	"context"
	"time"
)

// meetEvery is the pause between two attempts of a node that knows no leader to hear
// from the others who may lead.
const meetEvery = 2 * time.Second

// meetLoop asks the others, while this node knows no leader, who belongs to the
// ledger, and forgets it again when its own ledger names the leader.
func (n *Node) meetLoop(ctx context.Context) {
	tick := time.NewTicker(meetEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		leader := n.replica.Leader()
		if leader == "" {
			n.host.DiscoverMembers(ctx)
		} else if m, ok := n.host.Ledger.AppliedMembers()[leader]; ok && m.Voter {
			n.host.ForgetDiscovered()
		}
	}
}
