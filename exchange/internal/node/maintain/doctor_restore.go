package maintain

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/policy/rule"
)

// ReasonRestoreHold means that something is off since a restore, or because a file may be older.
const ReasonRestoreHold Reason = "restore-hold"

// ReasonRestoreAwaits means that a restored node still lacks the access details of another member.
const ReasonRestoreAwaits Reason = "restore-awaits"

// ReasonOutdated means that a signed file is older than the version on the ledger.
const ReasonOutdated Reason = "signed-outdated"

// ReasonCatalogueRefused means that neither a start nor catalogue publish would publish the catalogue file.
const ReasonCatalogueRefused Reason = "catalogue-refused"

// refusedCatalogue compares a running node's catalogue file with the ledger.
func (d *doctor) refusedCatalogue(ctx context.Context) {
	s, err := admin.Snapshot().Call(ctx, admin.NewClient(d.cfg.Data), admin.SnapshotQuery{Catalogue: true})
	items, _, unread := governance.ReadCatalogue(d.cfg.Catalogue, d.cfg.Department)
	if err != nil || unread != nil || s.Catalogue == nil {
		return // other findings report those
	}
	var published []exchange.CatalogueItem
	for _, e := range s.Catalogue.Items {
		if e.Holder == d.cfg.Department {
			published = append(published, e.CatalogueItem)
		}
	}
	if _, err := publish.CompareCatalogues(published, items); err != nil {
		d.add("catalogue", FindingWarn, ReasonCatalogueRefused, err.Error())
	}
}

// outdatedFiles compares a running node's signed files with the ledger. The ledger's rules apply anyway, but operators
// need their tickets from the roster's files.
func (d *doctor) outdatedFiles(snapshot governance.Snapshot) {
	for _, kind := range append(governance.BundleKinds(), rule.KindMatters) {
		state := FindingWarn
		if kind == rule.KindRoster {
			state = FindingFail
		}
		if governance.Outdated(d.cfg.Rules, kind, snapshot, d.clock()) {
			d.add("restore", state, ReasonOutdated, string(kind))
		}
	}
}

// restoreHolds reports each hold of a running node.
func (d *doctor) restoreHolds(ctx context.Context) {
	// Other findings report a node that is stopped or has not reconciled.
	holds, _ := admin.ListRestoreHolds().Call(ctx, admin.NewClient(d.cfg.Data), admin.None{})
	for _, h := range holds {
		d.add("restore", FindingWarn, ReasonRestoreHold, h.Name)
	}
}

// awaitedMembers reports each member that has not returned its access details to a running node since a restore.
func (d *doctor) awaitedMembers(ctx context.Context) {
	// Other findings report a node that is stopped or has not reconciled.
	missing, _ := admin.MissingAfterRestore().Call(ctx, admin.NewClient(d.cfg.Data), admin.None{})
	for _, member := range missing.Awaited {
		d.add("restore", FindingWarn, ReasonRestoreAwaits, string(member))
	}
}
