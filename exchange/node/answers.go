package node

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/node/internal/cluster"
)

// answers is the broker towards this department's systems.
type answers struct{ n *Node }

// Ask conducts one exchange.
func (a answers) Ask(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	if !a.n.cluster.Current() {
		return exchange.Answer{}, cluster.NotCurrent("node.Ask")
	}
	return a.n.broker.Ask(ctx, system, key, q)
}

// Answered returns an earlier answer.
func (a answers) Answered(ctx context.Context, system, id string) (exchange.Answer, error) {
	if !a.n.cluster.Current() {
		return exchange.Answer{}, cluster.NotCurrent("node.Answered")
	}
	return a.n.broker.Outcome(ctx, system, id)
}

// AskLater is Ask for a system that does not wait.
func (a answers) AskLater(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	if !a.n.cluster.Current() {
		return exchange.Answer{}, cluster.NotCurrent("node.AskLater")
	}
	return a.n.broker.AskLater(ctx, system, key, q)
}

// Cancel takes back a question that is still open.
func (a answers) Cancel(ctx context.Context, system, id string) error {
	return a.n.broker.Cancel(ctx, system, id)
}
