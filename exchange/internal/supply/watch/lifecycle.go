package watch

import (
	"context"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the watches.
func (s *Service) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"standing", "restore"},
		Restore: lifecycle.Recovered,
		Name:    lang.Text{EN: "Watches", ZH: "变更订阅"},
		After: lang.Text{
			EN: "Both parties check each, so a cancelled one ends again. A newer one ends too, and the system that " +
				"created it gets the event `watch.ended`. If this department is the holder, changes that were " +
				"waiting may be lost, so the system of every other watch gets `watch.gap`.",
			ZH: "双方逐一核对，已取消的会再次结束。较新的也会结束，创建它的业务系统会收到 `watch.ended` 事件。" +
				"本部门是提供部门的，尚未发出的变更可能丢失，因此其余各项订阅的业务系统都会收到 `watch.gap` 事件。"},
		Repeat: lang.Text{
			EN: "Have the client systems create the newer ones again.",
			ZH: "请业务系统重新创建较新的订阅。"},
		Reconcile: s.reconcile,
		Expire:    s.requestSweep,
		Every:     sweepEvery,
	}
}

// requestSweep leaves the work to Run, which also sweeps after each withdrawal.
func (s *Service) requestSweep(context.Context) error {
	s.sweepDue.Store(true)
	return nil
}
