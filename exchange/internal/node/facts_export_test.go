package node

import (
	"context"

	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
)

// AppendFacts records changes in a node's name, without the checks of their domain.
func AppendFacts(ctx context.Context, n *Node, changes []ledger.FactChange) error {
	var entries []ledger.Entry
	for _, c := range changes {
		entries = append(entries, n.services.Member.FactEntry(c))
	}
	return n.services.Member.Append(ctx, "test", entries...)
}

// MarkRemovedSettings does at once what a node does every second.
func MarkRemovedSettings(ctx context.Context, n *Node) error { return n.restored.history.Flush(ctx) }

// WatchedShares returns what a node's periodic check of deadlines reads.
func WatchedShares(ctx context.Context, n *Node) (governance.ShareSnapshot, error) {
	return n.publisher.WatchedShares(ctx)
}

// CounterHasDuties reports whether the console's counter may request materials on a statutory duty.
func CounterHasDuties(ctx context.Context, n *Node) bool {
	desk, _ := n.domains.casework.Counter.Desk(ctx, "", lang.Of("en")) // the right is the same for every operator
	return desk.Caller.Duties
}
