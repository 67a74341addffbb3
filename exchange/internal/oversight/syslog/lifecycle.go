package syslog

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the forwarder's position.
func (*Forwarder) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"syslog"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Position of the syslog forwarder", ZH: "syslog 的转发进度"},
		After: lang.Text{
			EN: "The collector may receive some events again.",
			ZH: "收集端可能重复收到部分事件。"},
	}
}
