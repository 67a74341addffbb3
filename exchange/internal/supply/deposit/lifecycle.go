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
			EN: "Send the newer ones again with their original idempotency keys. Each then keeps its identifier, " +
				"so that its withdrawal also reaches the cases that have reused it.",
			ZH: "请用原来的幂等键重新提交较新的材料。这样其标识不变，撤回时对已复用该材料的办件同样生效。"},
		Reconcile: func(ctx context.Context, _ lifecycle.Restore) ([]string, error) { return nil, k.Reconcile(ctx) },
		Expire:    k.Sweep,
		Every:     sweepEvery,
	}
}
