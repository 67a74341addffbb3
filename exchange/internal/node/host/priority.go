package host

import (
	"context"

	"xinqiao/exchange/internal/core/priority"
	"xinqiao/ledger"
)

// prioritize returns a Subscriber.Batch that reports the exchanges of all members to the gate, because every node
// verifies them and may vote or cosign. It also makes a replay of stored entries, such as an index build, yield.
func prioritize(gate *priority.Gate, verified func() uint64) func([]ledger.VerifiedLeaf) {
	seen := verified()
	return func(batch []ledger.VerifiedLeaf) {
		before, last := seen, &batch[len(batch)-1]
		if seen = verified(); last.Index >= seen { // verification waits for this call
			if e := &last.Entry; e.Access != nil || e.Fact != nil && e.Fact.Type == ledger.FactAuthority {
				gate.NoteExchange()
			}
			return
		}
		if seen > before { // subscribers get no new entries during a replay, so any counts as an exchange
			gate.NoteExchange()
		}
		gate.Yield(context.Background())
	}
}
