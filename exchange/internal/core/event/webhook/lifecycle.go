package webhook

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the dead letters.
func (d *Dispatcher) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"deadletter"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Events that a webhook did not accept", ZH: "Webhook 未接收的事件"},
		After:   lang.Text{EN: "As in the backup.", ZH: "回到备份时的状态。"},
		Expire:  d.Expire,
		Every:   time.Hour,
	}
}
