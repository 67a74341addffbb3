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
			EN: "Licences and deposits are held, as above. Records that a Go program has written to the vault " +
				"are as in the backup, unless the vault has survived.",
			ZH: "证照和留存材料按上文列为暂停项。由 Go 程序直接写入的记录回到备份时的状态；其目录未丢失的，以该目录为准。"},
		Repeat: lang.Text{
			EN: "If a program of yours writes to the vault directly, repeat its changes before you start the node.",
			ZH: "如有程序直接写入内置数据源，请在启动节点前重做其变更。"},
	}
}
