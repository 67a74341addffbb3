package casework

import (
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

func remedies() map[casefile.Cause]lang.Text {
	return map[casefile.Cause]lang.Text{
		casefile.NotSubmitted: {ZH: "提交已签署的同意书后即可查询。", EN: "It is requested when the signed sheets are submitted."},
		casefile.NotAccepted:  {ZH: "受理该环节后即可查询。", EN: "It is requested when its step is accepted."},
		casefile.OwnSystem: {ZH: "请由本部门系统提供，不要向当事人索取。",
			EN: "Supply it from this department's own system. Do not ask the person for it."},
		casefile.NoLedger: {ZH: "台账暂不可用，节点会自动重试。", EN: "The ledger is unavailable. The node retries by itself."},
		casefile.HolderUnavailable: {ZH: "提供部门暂未答复，节点会自动重试七天；也可以改收纸质材料。",
			EN: "The holder has not responded. The node retries for seven days; paper can be taken instead."},
		casefile.Unconfirmed: {ZH: "提供部门正在向当事人核实同意，核实后自动查询。",
			EN: "The holder is asking the person to confirm the consent. The request follows their reply."},
		casefile.HeirUnconfirmed: {ZH: "提供部门正在核实死亡事实和亲属关系，核实后自动查询。",
			EN: "The holder is verifying the death and the kinship. The request follows its confirmation."},
		casefile.RegisterDown: {ZH: "登记代签关系的部门暂未答复，节点会自动重试七天；也可以改收纸质材料。",
			EN: "The register that confirms the signer has not responded. The node retries for seven days; " +
				"paper can be taken instead."},
		casefile.Cause(exchange.DenyRelationship): {
			ZH: "签字人已不能代当事人办理。请由有权签字的人重新签字为办件续期，或者改收纸质材料。",
			EN: "Whoever signed may no longer act for this person. Extend the case with the signature of " +
				"somebody who may, or take paper."},
		casefile.NotAgreed: {ZH: "当事人未同意查询，可以自行提交。", EN: "The person did not agree to the request, and can bring it."},
		casefile.ConsentWithdrawn: {ZH: "授权已撤回，当事人可以自行提交。",
			EN: "The legal basis was withdrawn. The person can bring it."},
		casefile.RefusedEarlier: {ZH: "当事人近期拒绝过此项查询，不得再次征求同意，可以自行提交。",
			EN: "The person recently refused this request and may not be asked again. They can bring it."},
		casefile.AwaitsName: {ZH: "核对当事人姓名后即可查询。", EN: "It is requested once the person's name has been checked."},
		casefile.NameConfirmed: {ZH: "姓名已确认。请重新签名查询，此次不再比对姓名。",
			EN: "The name is confirmed. Sign and request it again; the name is then not compared."},
		casefile.RecordMissing: {ZH: "本事项要求有此记录，但提供部门查无记录。请核对证件号码，或者请当事人提交。",
			EN: "The matter requires this record, and the holder has none. Check the number, or take paper."},
		casefile.DutySwitchedOff: {ZH: "本部门不在窗口依法定职责查询，请当事人提交。",
			EN: "This department's counter requests nothing on a statutory duty. The person has to bring it."},
		casefile.NoClerk: {ZH: "原经办人或者负责人已调岗、离岗或者被暂停。请由在岗同事接办（更新办件并指明 operator），无需当事人提交。",
			EN: "Its clerk or supervisor has left the post or is suspended. A colleague takes over: update the case " +
				"with operator. The person need not bring anything."},
		casefile.NotProvided: {ZH: "原提供部门已不再提供该材料。事项定义更新后，可以请当事人重新签字为办件续期；也可以请当事人提交。",
			EN: "Its holder no longer provides this material. Once the matter names the new source, extend the case " +
				"with the person's new signature; or take paper."},
		casefile.NotShared: {ZH: "该材料无法共享，请当事人提交。", EN: "This material cannot be shared. The person has to bring it."},
		casefile.ToDeclare: {ZH: "请当事人作出声明。", EN: "The person has to declare it."},
		casefile.NoRule: {ZH: "提供部门尚未向本部门共享该目录项，请当事人提交，并运行 xinqiao matter check。",
			EN: "The holder does not share this item yet. Take paper, and run xinqiao matter check."},
		casefile.OtherDocument: {ZH: "提供部门无法按此类证件查找，请当事人提交。",
			EN: "The holder cannot find people by this kind of document. The person has to bring it."},
		casefile.NoDeposit: {ZH: "如当事人曾在所列部门留存该材料，请在预审时指明该部门；否则请当事人提交。",
			EN: "If the person has deposited it at one of the holders, " +
				"name that one in the plan. Otherwise they bring it."},
		casefile.UnsuitableDeposit: {ZH: "该部门没有符合要求的留存材料，请当事人提交。",
			EN: "The holder has no deposit that is recent enough and of an accepted provenance. The person has to " +
				"bring it."},
		casefile.TooOld: {ZH: "提供部门的数据过旧，请在其更新后重试，或者请当事人提交。",
			EN: "The holder's data is older than the matter accepts. Retry after it is updated, or take paper."},
		casefile.BadConsent: {ZH: "转来的同意已到期或者无法核实，请当事人提交。",
			EN: "The referred consent has expired or could not be verified. The person has to bring it."},
		casefile.Cause(exchange.DenyUnsigned): {
			ZH: "该请求须有一小时内作出的签名。请经办人（有负责人的，也请负责人）用 xinqiao case sign 对 toSign 中的重试批次签名，再附上 signatures 重试。",
			EN: "The request needs signatures that are less than an hour old. Have the operator and any " +
				"supervisor sign " +
				"the retry batch in toSign (xinqiao case sign), then retry with signatures."},
		casefile.Corrected: {ZH: "提供部门已更正或者召回该记录。请暂停办理并重新查询。",
			EN: "The holder has corrected or recalled this record. Stop, and retry the request before you decide."},
		casefile.Revoked: {ZH: "该证照已失效。请暂停办理，重新查询或者请当事人提交有效证照。",
			EN: "The licence is no longer valid. Stop, and retry the request or ask for a valid one."},
		casefile.Unavailable: {ZH: "答复的依据或者保存期限已终止，或者明细已删除。请重新查询；同意已到期的，请为办件续期；也可以请当事人提交。",
			EN: "The response has expired or was erased, or its legal basis has ended. Retry, extend the case if the " +
				"consent has expired, or take paper."},
	}
}

// remedyFor says what to do about a cause.
func remedyFor(c casefile.Cause, known map[casefile.Cause]lang.Text, law profile.Profile, l lang.Language) string {
	if text, ok := known[c]; ok || c == "" {
		return text.In(l)
	}
	otherwise := lang.Text{ZH: "排除原因后可以重试，也可以请当事人提交。",
		EN: "Retry once the cause is fixed, or have the person bring it."}.In(l)
	if !strings.HasPrefix(string(c), "XQ-DENY-") {
		return otherwise
	}
	meaning, _, remedy := policy.Explain(law, exchange.Code(c), string(l))
	return strings.Join([]string{meaning, remedy, otherwise}, " ")
}
