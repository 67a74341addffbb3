package node

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange/admin"
	"xinqiao/exchange/impact"
	"xinqiao/exchange/internal/core/jobs"
)

// systemEndpoints connects the endpoints of calling systems with the ledger.
type systemEndpoints struct{ node *Node }

// awaitFeature puts the endpoints into force when their feature is enabled, and then returns.
func (e systemEndpoints) awaitFeature(ctx context.Context) {
	for e.node.restored.await(ctx) {
		pause := time.Second
		if e.node.systemLog.EndpointsEnabled() {
			err := e.admit()
			if err == nil {
				return
			}
			e.node.host.Log.Warn("failed to put the endpoints into force: run xinqiao system reload", "err", err)
			pause = time.Minute
		}
		select {
		case <-ctx.Done():
		case <-jobs.Tick(pause):
		}
	}
}

// admit applies the systems that were read last again, if endpoints waited for the feature.
func (e systemEndpoints) admit() error {
	n := e.node
	n.reloading.Lock()
	defer n.reloading.Unlock()
	waited := func(w admin.WithheldEndpoint) bool { return w.Reason == admin.WithheldDisabled }
	if !slices.ContainsFunc(n.restored.systems.Load().Withheld, waited) {
		return nil
	}
	_, err := n.applySystems(n.restored.config, "")
	return err
}

// uses lists this department's endpoints, and the signed ones of the others.
func (e systemEndpoints) uses(ctx context.Context, all bool) ([]impact.Use, error) {
	own, err := e.node.restored.systems.Load().Uses(e.node.host.Config.Department)
	if err != nil {
		return nil, err
	}
	others, err := e.node.systemLog.SignedUses(ctx, all)
	return append(own, others...), err
}
