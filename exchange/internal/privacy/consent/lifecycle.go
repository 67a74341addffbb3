package consent

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owners declare the lifecycle of the legal bases and of the checks with their subjects.
func (m *Manager) Owners() []lifecycle.Owner {
	return []lifecycle.Owner{{
		Kinds:   []string{"authority", "idempotency"},
		Restore: lifecycle.Recovered,
		Name:    lang.Text{EN: "Legal bases, withdrawals and refusals", ZH: "授权依据、撤回和拒绝同意的记录"},
		After: lang.Text{
			EN: "Withdrawals, narrowings and refusals stay in effect, also if a system retries the registration. " +
				"The scan of a withdrawn consent stays refused. " +
				"A legal basis that was used comes back from its holder, and goes to the unit whose operator used " +
				"it. Until the holder responds, requests under it get status 503.",
			ZH: "撤回、缩小范围和拒绝继续有效，业务系统重试登记也不例外。已撤回同意的扫描件仍不予受理。" +
				"使用过的授权依据从提供部门取回，归属于使用它的经办人所在单位。" +
				"提供部门响应之前，相关请求返回 503。"},
		Reconcile:      m.reconcile,
		Expire:         m.Expire,
		Every:          time.Minute,
		ExpiresOffline: true,
	}, {
		Kinds:   []string{"inquiry", "inquirylate"},
		Restore: lifecycle.Recovered,
		Name:    lang.Text{EN: "Confirmations of consents", ZH: "同意的核实"},
		After: lang.Text{
			EN: "Pending confirmations come back with the access details. Newer follow-up checks, which are a " +
				"random sample, are lost.",
			ZH: "待核实的同意随访问明细一并取回。较新的抽样回访丢失。"},
	}}
}
