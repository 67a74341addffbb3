package public

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the record of which totals were declared.
func (*Declarer) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"declared"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Monthly totals for the public site", ZH: "公开网站的月度统计"},
		After: lang.Text{
			EN: "The node may declare a month's totals again.",
			ZH: "节点可能再次申报某月的统计数据。"},
	}
}
