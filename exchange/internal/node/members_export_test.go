//go:build long

package node

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
)

// MembersSince returns the verified memberships that another node reports as changed after the first size entries.
func MembersSince(ctx context.Context, n *Node, from exchange.Dept, size uint64) (governance.Membership, error) {
	list, err := n.host.Peers.MembersSince(ctx, from, size)
	return n.host.ID.Anchors.VerifyMembers(n.host.ID.Engine, list, n.host.Clock()), err
}
