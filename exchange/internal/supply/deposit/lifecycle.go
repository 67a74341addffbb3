package deposit

import (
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
			EN: "One that was withdrawn is deleted again. A newer one is suspended, so no case shows it any more, " +
				"and it can still be withdrawn by its ID. Its item is put on hold, and meanwhile no list of a " +
				"person's deposits counts as complete.",
			ZH: "已撤回的会再次删除。较新的会被暂停，各办件不再显示，仍可凭编号撤回。其目录项会列为暂停项，" +
				"其间当事人的留存材料清单均不视为完整。"},
		Repeat: lang.Text{
			EN: "Have the client systems send the newer ones again with their original idempotency keys, which ends " +
				"the suspension. Otherwise the people have to hand them in again.",
			ZH: "请业务系统用原来的幂等键重新提交较新的材料，暂停随即解除。否则须由当事人重新提交。"},
		Reconcile: k.reconcile,
		Expire:    k.Sweep,
		Every:     sweepEvery,
	}
}
