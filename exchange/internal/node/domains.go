package node

import (
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/adminauth"
	"xinqiao/exchange/internal/node/assemble"
	"xinqiao/exchange/internal/node/expiry"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/standby"
)

// domains has the parts of a node, and those components that the node also uses directly.
type domains struct {
	parts     []assemble.Part
	core      assemble.Core
	supply    assemble.Supply
	casework  assemble.Casework
	oversight assemble.Oversight
	citizen   assemble.Citizen
	stamps    assemble.Timestamps
	overview  assemble.Overview
	renewals  assemble.Renewals
}

// openDomains wires the domains in the order of their dependencies.
func (n *Node) openDomains() (err error) {
	d, base := &n.domains, n.Components()
	if d.core, err = assemble.NewCore(base); err != nil {
		return err
	}
	privacy := assemble.NewPrivacy(base, d.core)
	mayReport := func() bool { return anyReportsChanges(n.api.Systems(), n.host.Clock()) }
	systems := func() []string { return systemNames(n.restored.systems.Load().Waiting, n.api.Systems()) }
	if d.supply, err = assemble.NewSupply(base, d.core, privacy, n.sources, n.mayAsk, mayReport, systems); err != nil {
		return err
	}
	counterDuties := func() bool { return n.restored.settings.Load().counterDuties }
	d.casework = assemble.NewCasework(base, d.core, d.supply, privacy, n.mayAsk, counterDuties)
	db := n.newDB()
	if d.oversight, err = assemble.NewOversight(base, db, n.admins, d.casework); err != nil {
		return err
	}
	items, err := assemble.NewItems(base, n.sources, d.oversight, privacy)
	if err != nil {
		return err
	}
	d.citizen = assemble.NewCitizen(base, d.core, d.supply, d.casework, d.oversight, n.people)
	d.stamps = assemble.NewTimestamps(base, n.newDB())
	d.overview = assemble.NewOverview(base, n.sources, d.oversight, &n.metrics.Peers.Day,
		func() []string { return failingChecks(n.readiness()) }, func() *expiry.Inventory { return n.expiries })
	d.renewals = assemble.NewRenewals(base)
	d.parts = []assemble.Part{assemble.NewLedger(base), assemble.NewExchange(base), d.oversight.Part, d.core.Part,
		d.supply.Part, privacy.Part, items, d.casework.Part, d.citizen.Part, assemble.NewReadable(base),
		d.stamps.Part, d.overview.Part, d.renewals.Part, assemble.NewBureau(base, d.casework, d.renewals)}
	owners := &n.services.Member.Lifecycle
	for _, part := range d.parts {
		owners.Add(part.Owners...)
	}
	owners.Add(n.restored.guard.Owner(n.restored.reconcileSystems), adminauth.Owner(), standby.Owner())
	_, err = host.ReadSystems(n.host.Config) // fail before the records are migrated
	return err
}

// Components returns the running node's parts. The demo and tests use them instead of the admin socket.
func (n *Node) Components() assemble.Base {
	return assemble.Base{Host: n.host, Cluster: n.cluster, Broker: n.broker, Services: n.services, Query: n.query,
		Publisher: n.publisher, Service: n.service}
}

// newDB returns a DB on the department's records, with locks of its own. The test of the owners sees its tables.
func (n *Node) newDB() *records.DB {
	db := records.NewDB(n.pair.records(), n.host.ID.Keys)
	n.dbs = append(n.dbs, db)
	return db
}
