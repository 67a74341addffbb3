package node

import (
	"context"
	"errors"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/assess"
	"xinqiao/exchange/internal/node/maintain"
)

// assessNode gathers the facts of the self-assessment from what the node runs with, not from its configuration file.
func assessNode(ctx context.Context, n *Node) (admin.Assessment, error) {
	h := n.host
	status, statusErr := n.pair.clusterStatus(ctx)
	systems, systemsErr := n.Systems(ctx)
	vault, vaultErr := n.domains.supply.Vault.Report(ctx)
	tested, err := maintain.LastRestoreTest(h.Config)
	if err != nil {
		h.Log.Warn("failed to read the time of the last restore test; the next test replaces it", "err", err)
	}
	if err := errors.Join(statusErr, systemsErr, vaultErr); err != nil {
		return admin.Assessment{}, err
	}
	return assess.Report(assess.Facts{Now: h.Clock(), Config: h.Config, Systems: systems, Sources: n.sources.Configs(),
		Status: status, Member: h.Members()[h.Config.Department], RestoreTest: tested, Vault: vault,
		SystemList: n.restored.systems.Load().Signed})
}
