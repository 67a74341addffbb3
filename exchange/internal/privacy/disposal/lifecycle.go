package disposal

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the deadlines and certificates of disposals.
func (l *Log) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"disposed", "retained", "overdue", "uncertified", "restore"},
		Restore: lifecycle.Recovered,
		Name:    lang.Text{EN: "Disposals and their deadlines", ZH: "数据处置及其期限"},
		After: lang.Text{
			EN: "A response that was disposed of is deleted again. Until its holder has responded, reading an " +
				"older response gives status 503. The deadlines of newer responses are lost.",
			ZH: "已处置的响应会再次删除。提供部门响应之前，读取较早的响应返回 503。较新响应的处置期限丢失。"},
		Repeat: lang.Text{
			EN: "Repeat a disposal if its holder could not be reached at the time, has kept no note of it, or " +
				"has lost its data together with this node.",
			ZH: "处置时提供部门无法连接、未保存处置记录，或其数据与本节点同时丢失的，请重新登记处置。"},
		Reconcile: l.reconcile,
		With:      "answer",
	}
}
