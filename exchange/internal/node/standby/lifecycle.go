package standby

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the position that a pair of hosts shares.
func Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"standby"},
		Restore: lifecycle.Rebuilt,
		Name:    lang.Text{EN: "Position of the standby", ZH: "备用主机的复制进度"},
		After:   lang.Text{EN: "The two hosts compare their records again.", ZH: "两台主机重新比对各自的记录。"},
		Untyped: true,
	}
}
