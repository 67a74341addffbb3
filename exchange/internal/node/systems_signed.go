package node

import (
	"context"
	"fmt"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/service"
	"xinqiao/exchange/internal/node/systemlog"
	"xinqiao/ledger"
)

// signedSystems connects the department's signed list of calling systems with its configuration and the API.
type signedSystems struct{ node *Node }

// draft returns the list to be signed for the configuration file, unless a reload would refuse its systems.
func (s signedSystems) draft() ([]byte, error) {
	if holds := s.node.restored.systems.Load().Holds; len(holds) > 0 { // a hold must not become a signed decision
		return nil, fmt.Errorf("%s is on hold: resolve that first (xinqiao hold list)", holds[0].Name)
	}
	h := s.node.host
	cfg, err := h.Operators.Load(host.ConfigFile(h.Config))
	if err != nil {
		return nil, err
	}
	systems, err := host.ReadSystems(cfg)
	if err != nil {
		return nil, err
	}
	if _, err := service.ReadWebhooks(cfg, systems); err != nil {
		return nil, err
	}
	if err := s.node.api.CheckSystems(systems); err != nil {
		return nil, err
	}
	// The file may not have been reloaded yet.
	filtered, err := s.node.restored.guard.HoldFormer(s.node.systemLog, systemlog.Filtered{Admitted: systems}, "")
	if err != nil {
		return nil, err
	}
	if len(filtered.Holds) > 0 {
		return nil, fmt.Errorf("%s would get back what it has lost: run xinqiao system reload, and resolve its hold",
			filtered.Holds[0].Name)
	}
	return s.node.systemLog.Draft(systems)
}

// publish includes a reload, so that a replaced credential works until its successor does. It holds no lock while it
// waits for the ledger, because a removal must work without a quorum.
func (s signedSystems) publish(ctx context.Context) ([]admin.Published, error) {
	if err := s.node.restored.refusal(); err != nil {
		return nil, err
	}
	published, err := s.node.publisher.PublishSystems(ctx)
	if err == nil && len(published) > 0 {
		_, err = s.node.ReloadSystems(ctx)
	}
	return published, err
}

// apply compares the systems with the ledger's list again, if it has one.
func (s signedSystems) apply() error {
	n := s.node
	if n.host.Ledger.AppliedFact(ledger.FactSignedSystems, n.host.Config.Department) == nil {
		return nil
	}
	n.reloading.Lock()
	defer n.reloading.Unlock()
	_, err := n.applySystems(n.restored.config, "")
	return err
}

func (s signedSystems) status(context.Context) (admin.SystemListStatus, error) {
	return s.node.restored.systems.Load().Signed, nil
}
