package node

import (
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/casework"
)

// handling assembles cases and joint cases.
type handling struct{ service *casework.Service }

func (h *handling) open(n *Node) (extension, error) {
	h.service = casework.New(casework.Config{
		Party: n.broker.Party(), Consents: n.broker.Consents(),
		Exchanges: n.service.WithBackends(api.Config{}).Exchanges,
		Matters:   n.onceOnly.matters.Registry, DB: n.onceOnly.records, Journal: n.onceOnly.events.journal,
		Send: n.host.Peers.Joint, KeptUntil: n.host.Config.Retention.RecordsUntil,
		Recalled: n.onceOnly.recalls.Recalled,
	})
	return extension{run: h.service.Run, api: func(c *api.Config) { c.Cases = h.service }}, nil
}
