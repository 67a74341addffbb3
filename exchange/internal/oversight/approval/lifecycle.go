package approval

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of signed statements, including those that other packages keep in the same kind.
func (*Service) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"statement"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Signatures and approvals in the console", ZH: "控制台中的签名和审批"},
		After: lang.Text{
			EN: "A change that the ledger records stays in effect. An item whose data contract is older than the " +
				"ledger's is put on hold.",
			ZH: "已记入台账的变更继续有效。数据契约比台账旧的目录项会列为暂停项。"},
		Repeat: lang.Text{
			EN: "Sign or return again what still waits for approval.",
			ZH: "仍待审批的事项，请重新签署或退回。"},
	}
}
