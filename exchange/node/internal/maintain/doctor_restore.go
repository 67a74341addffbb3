package maintain

import (
	"context"

	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/policy/rule"
)

// ReasonRestoreHold means that something is off since a restore.
const ReasonRestoreHold Reason = "restore-hold"

// ReasonRestoreAwaits means that a restored node still lacks the access details of another member.
const ReasonRestoreAwaits Reason = "restore-awaits"

// ReasonOutdated means that a signed file is older than the version on the ledger.
const ReasonOutdated Reason = "signed-outdated"

// outdatedFiles compares a running node's signed files with the ledger. The ledger's rules apply anyway, but operators
// need their tickets from the roster's files.
func (d *doctor) outdatedFiles(standing governance.Standing) {
	for _, kind := range append(governance.BundleKinds(), rule.KindMatters) {
		state := FindingWarn
		if kind == rule.KindRoster {
			state = FindingFail
		}
		if governance.Outdated(d.cfg.Rules, kind, standing, d.clock()) {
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
