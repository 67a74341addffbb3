package node

import (
	"context"

	"xinqiao/exchange/internal/core/impact"
)

// systemEndpoints connects the endpoints of calling systems with the ledger.
type systemEndpoints struct{ node *Node }

// uses lists this department's endpoints, and the signed ones of the others.
func (e systemEndpoints) uses(ctx context.Context, all bool) ([]impact.Use, error) {
	own, err := e.node.restored.systems.Load().Uses(e.node.host.Config.Department)
	if err != nil {
		return nil, err
	}
	others, err := e.node.systemLog.SignedUses(ctx, all)
	return append(own, others...), err
}
