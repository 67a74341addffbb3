package node

import (
	"context"

	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/supply/deposit"
)

// depositing assembles deposited materials.
type depositing struct{ keeper *deposit.Keeper }

func (d *depositing) open(n *Node) (extension, error) {
	d.keeper = deposit.New(deposit.Config{Party: n.broker.Party(), DB: n.onceOnly.records,
		Licences: n.broker.Licences(), Audit: n.broker.View, KeptUntil: n.host.Config.Retention.RecordsUntil})
	n.service.OnCopy(d.keeper.NoteFetched)
	run := func(ctx context.Context) {
		n.cluster.AwaitCurrent(ctx)
		d.keeper.Run(ctx)
	}
	return extension{run: run, api: func(c *api.Config) { c.Deposits = d.keeper }}, nil
}
