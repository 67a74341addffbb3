package block

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the names in blocks.
func (*Service) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"block"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Names in blocks on representatives", ZH: "禁止代办记录中的人员信息"},
		After: lang.Text{
			EN: "Every block on the ledger applies. A newer one is listed without its people.",
			ZH: "台账中的禁止记录全部有效。较新的记录在列表中不显示人员。"},
	}
}
