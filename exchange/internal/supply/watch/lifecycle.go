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
			EN: "With the feature watch-checks, the node asks the other party about each, so a cancelled one ends " +
				"again. Newer ones are lost.",
			ZH: "启用 watch-checks 功能后，节点逐一向对方部门核对，已取消的会再次结束。较新的丢失。"},
		Repeat: lang.Text{
			EN: "Have the client systems create the newer ones again.",
			ZH: "请业务系统重新创建较新的订阅。"},
		Reconcile: func(context.Context, lifecycle.Restore) ([]string, error) { return nil, s.MarkRestored() },
		Expire:    s.requestSweep,
		Every:     sweepEvery,
	}
}

// requestSweep leaves the work to Run, which also sweeps after each withdrawal.
func (s *Service) requestSweep(context.Context) error {
	s.sweepDue.Store(true)
	return nil
}
