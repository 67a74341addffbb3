package manifest

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the manifest.
func Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"vault"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Records of the built-in source", ZH: "内置数据源的记录"},
		After: lang.Text{
			EN: "As in the backup, unless the vault has survived.",
			ZH: "回到备份时的状态；其目录未丢失的，以该目录为准。"},
		Repeat: lang.Text{
			EN: "Enter the newer ones and the changes again.",
			ZH: "请重新录入较新的记录和变更。"},
	}
}
