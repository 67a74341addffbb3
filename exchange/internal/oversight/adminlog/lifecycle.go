package adminlog

import (
	"context"
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the log and of its spool. expire calls Expire with the retention period.
func Owner(expire func(context.Context) error) lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"adminlog", "adminspool"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Logins and acts of administrators", ZH: "管理人员的登录和操作日志"},
		After: lang.Text{
			EN: "Newer events are lost, unless a syslog collector has them.",
			ZH: "较新的事件丢失，已转发到 syslog 的除外。"},
		Expire: expire,
		Every:  time.Hour,
	}
}
