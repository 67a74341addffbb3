package notice

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the notices.
func (tr *Tracker) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"notice", "due", "restore"},
		Restore: lifecycle.Recovered,
		Name:    lang.Text{EN: "Notices to people", ZH: "对当事人的告知"},
		After: lang.Text{
			EN: "They come back with the access details, and a deferred notice stays deferred. One that was " +
				"delivered after the backup is due again, however old it is.",
			ZH: "随访问明细一并取回，已暂缓的告知仍然暂缓。备份后已送达的告知，无论时隔多久，都会再次待发。"},
		Repeat:    lang.Text{EN: "Report again those that were delivered.", ZH: "请重新登记已送达的告知。"},
		Reconcile: tr.reconcile,
		With:      "answer",
	}
}
