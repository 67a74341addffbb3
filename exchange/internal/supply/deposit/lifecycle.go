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
		Repeat: lang.Text{
			EN: "Have the client systems send the newer ones again with their original idempotency keys. A new key " +
				"makes a new deposit, whose withdrawal does not reach the cases that have reused the lost one.",
			ZH: "请业务系统用原来的幂等键重新提交较新的材料。使用新的幂等键会产生新的留存材料，" +
				"其撤回对已复用丢失材料的办件不生效。"},
		Reconcile: func(ctx context.Context, _ lifecycle.Restore) ([]string, error) { return nil, k.Reconcile(ctx) },
		Expire:    k.Sweep,
		Every:     sweepEvery,
	}
}
