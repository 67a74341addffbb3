package maintain

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/policy/matter"
)

// uncomparedNames says, before an upgrade, in which of this department's matters officers will have to confirm names.
func (d *doctor) uncomparedNames(ctx context.Context) {
	client := admin.NewClient(d.cfg.Data)
	s, err := admin.Snapshot().Call(ctx, client, admin.SnapshotQuery{Catalogue: true})
	if err != nil || s.Catalogue == nil {
		return // other findings report a node that does not serve
	}
	matters, _ := admin.ListMatters().Call(ctx, client, admin.None{})
	d.warnOfUncompared(matters, s.Catalogue)
}

func (d *doctor) warnOfUncompared(matters []matter.Definition, catalogue *governance.CatalogueSnapshot) {
	for _, m := range matters {
		for _, p := range m.Parties {
			if m.Lead == d.cfg.Department && !comparesName(m, p.Role, catalogue) {
				d.addMessage("matter "+string(m.Matter), FindingWarn, ReasonUpgradeStep, exchange.Messagef(
					"no item compares the name of the party %s: after the upgrade, each case waits until two "+
						"officers confirm it; see xinqiao manual integrate/cases", p.Role))
			}
		}
	}
}

func comparesName(m matter.Definition, role string, catalogue *governance.CatalogueSnapshot) bool {
	return slices.ContainsFunc(m.Needs, func(n matter.Need) bool {
		return n.Origin == matter.Exchange && slices.Contains(n.Parties, role) &&
			catalogue.Entry(n.Holders[0], n.Item).NameField != ""
	})
}
