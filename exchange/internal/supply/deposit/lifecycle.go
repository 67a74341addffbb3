package deposit

import (
	"context"
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// sweepEvery bounds how long the content of an expired deposit stays on disk.
const sweepEvery = time.Minute

// Owner declares the lifecycle of the deposits.
func (k *Keeper) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"deposit"},
		Restore: lifecycle.Held,
		Name:    lang.Text{EN: "Deposits", ZH: "留存材料"},
		After: lang.Text{
			EN: "One that was withdrawn is deleted again. An item that may lack newer deposits is put on hold, and " +
				"meanwhile no list of a person's deposits counts as complete.",
			ZH: "已撤回的会再次删除。可能缺少较新留存材料的目录项会列为暂停项，" +
				"其间当事人的留存材料清单均不视为完整。"},
		Repeat:    lang.Text{EN: "Take the newer ones again.", ZH: "请重新收取较新的材料。"},
		Reconcile: func(ctx context.Context, _ lifecycle.Restore) ([]string, error) { return nil, k.Reconcile(ctx) },
		Expire:    k.Sweep,
		Every:     sweepEvery,
	}
}
