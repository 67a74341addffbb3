package watch

import (
	"context"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the watches.
func (s *Service) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"standing"},
		Restore: lifecycle.Recovered,
		Name:    lang.Text{EN: "Watches", ZH: "变更订阅"},
		After: lang.Text{
			EN: "The node asks the other party about each, so a cancelled one ends again. Newer ones are lost.",
			ZH: "节点逐一向对方部门核对，已取消的会再次结束。较新的丢失。"},
		Repeat: lang.Text{
			EN: "Have the client systems create the newer ones again. If this department is the holder, ask the " +
				"requesters to do so: their nodes still show those watches as active.",
			ZH: "请业务系统重新创建较新的订阅。本部门是提供部门的，请通知需求部门重新创建：" +
				"其节点仍显示这些订阅有效。"},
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
