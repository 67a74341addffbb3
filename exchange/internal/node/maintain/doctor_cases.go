package maintain

import (
	"context"
	"maps"
	"slices"
	"time"

	"xinqiao/exchange/internal/admin"
)

// ReasonWithdrawalPending means that a withdrawal or closing of a joint case has long been pending at a department.
const ReasonWithdrawalPending Reason = "withdrawal-pending"

// longWait is longer than a restart of another department's node.
const longWait = 10 * time.Minute

// pendingWithdrawals reports each department at which a running node has been waiting for a withdrawal.
func (d *doctor) pendingWithdrawals(ctx context.Context) {
	// Other findings report a node that does not serve.
	oldest, _ := admin.ListPendingWithdrawals().Call(ctx, admin.NewClient(d.cfg.Data), admin.None{})
	for _, dept := range slices.Sorted(maps.Keys(oldest)) {
		if since := oldest[dept]; d.clock().Sub(since) >= longWait {
			d.add("member "+string(dept), FindingWarn, ReasonWithdrawalPending, since.Local().Format(time.RFC3339))
		}
	}
}
