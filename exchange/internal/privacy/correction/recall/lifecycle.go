package recall

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the counts of recalls.
func (*Service) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"recall"},
		Restore: lifecycle.Rebuilt,
		Name:    lang.Text{EN: "Recalls", ZH: "召回"},
		After: lang.Text{
			EN: "The ledger has them, and the node counts their recipients again.",
			ZH: "以台账为准，节点重新统计接收部门。"},
	}
}
