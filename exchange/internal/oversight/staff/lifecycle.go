package staff

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the links. Remember also adds the new ones.
func (d *Directory) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"stafflink"},
		Restore: lifecycle.Rebuilt,
		Name:    lang.Text{EN: "Links between administrators and operators", ZH: "管理人员与经办人的对应关系"},
		After: lang.Text{
			EN: "The node derives them again from the roster and the ledger.",
			ZH: "节点根据名册和台账重新生成。"},
		Expire: d.Remember,
		Every:  time.Minute,
	}
}
