package recovery

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the node's own bookkeeping.
func (s *Service) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"restore", "timer"},
		Restore: lifecycle.Rebuilt,
		Name:    lang.Text{EN: "Holds and timers", ZH: "暂停项和定时器"},
		After: lang.Text{
			EN: "The holds in the backup stay, and the node adds new ones. A timer comes back with its record.",
			ZH: "备份中的暂停项继续有效，节点会再添加新的暂停项。定时器随所属的记录恢复。"},
		Reconcile: s.announce,
	}
}
