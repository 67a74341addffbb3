package maintain

import (
	"context"

	"xinqiao/exchange/admin"
)

// ReasonRestoreHold means that something is off since a restore.
const ReasonRestoreHold Reason = "restore-hold"

// restoreHolds reports each hold of a running node.
func (d *doctor) restoreHolds(ctx context.Context) {
	// Other findings report a node that is stopped or has not reconciled.
	holds, _ := admin.ListRestoreHolds().Call(ctx, admin.NewClient(d.cfg.Data), admin.None{})
	for _, h := range holds {
		d.add("restore", FindingWarn, ReasonRestoreHold, h.Name)
	}
}
