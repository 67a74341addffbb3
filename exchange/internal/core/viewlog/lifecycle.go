package viewlog

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the audited reads.
func (r *Recorder) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"viewing"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Audited reads", ZH: "查阅记录"},
		After: lang.Text{
			EN: "Their ledger entries stay, but no longer say who read what.",
			ZH: "台账条目仍在，但不再显示何人查阅了何内容。"},
		Expire:         r.Sweep,
		Every:          time.Minute,
		ExpiresOffline: true,
	}
}
