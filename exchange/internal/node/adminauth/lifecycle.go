package adminauth

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of two kinds that the store accepts, and that nothing writes: both stay in memory.
func Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"session", "request"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Sessions and requests in progress", ZH: "会话和处理中的请求"},
		After:   lang.Text{EN: "They end with every restart.", ZH: "每次重启都会结束。"},
		Untyped: true,
	}
}
