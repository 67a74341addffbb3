package verify

// listTexts returns the texts of a namedList. They are part of the format and never change.
func listTexts() map[string]phrase {
	return map[string]phrase{
		"title": {"个人信息查询记录", "Statement of accesses to your data"},
		"claim": {"请保留下载的原文件。任何人都可以用 xqverify 和主管部门提供的信任文件核验其中的每一个字。打印件以核验通过的文件为准。" +
			"文件内含完整的证件号码，请妥善保管。",
			"Keep the file as you downloaded it. Anybody can check every word of it with xqverify and the sharing " +
				"authority's trust file. A printout counts only if it matches the checked file. The file contains " +
				"your full ID number, so keep it safe."},
		"deferred": {"时间均为北京时间。依法暂缓告知的查询，暂缓期满后才会列出；每个人的记录上都有这句话。",
			"Times are Beijing time. If the law defers a notice, the request appears only when the deferral ends. " +
				"Everybody's statement says this."},
		"case":    {"%[1]s为办理“%[3]s”申请查询您的信息 %[2]s（办件号 %[4]s）。", "%s asked for your data %s for “%s” (case %s)."},
		"no case": {"%s申请查询您的信息 %s。", "%s asked for your data %s."},
		"verdict": {"%s核查后认定为违规使用。", "A review by %s found this to be misuse."},

		"separator": {"；", "; "}, "once": {"1 次", "once"}, "times": {"%d 次", "%d times"},
		"entry": {"记录号 %d", "Entry %d"}, "unnamed": {"%s（无公布名称）", "%s (no published name)"},
		"summary": {"概要", "Summary"}, "subject": {"证件号码", "ID number"}, "period": {"期间", "Period"},
		"count": {"查询次数", "Requests"}, "misuse": {"已认定违规", "JUDGED MISUSE"}, "note": {"说明", "Note"},
		"stated": {"已答复的部门", "Statements from"}, "silent": {"未答复的部门", "NO STATEMENT FROM"},
		"omitted": {"漏报的部门", "LEFT OUT BY"}, "item": {"查询的材料", "Record"}, "fields": {"查询的内容", "Asked for"},
		"purpose": {"用途", "Purpose"}, "basis": {"依据", "Basis"}, "laws": {"法律条款", "Law"},
		"area": {"随整表回流的行政区划", "In the table of area"}, "holder": {"数据来自", "Data from"},
		"outcome": {"结果", "Outcome"}, "erased": {"详情已删除", "Details erased"},
		"no detail": {"相关部门未提供详情", "No department has given the details"},
		"logins":    {"以您的身份登录的记录", "Logins in your name"}, "proof": {"核验信息", "Proof"},
		"exporter": {"出具部门", "Issued by"}, "cosigners": {"台账会签部门", "Ledger cosigned by"},
		"checkpoint": {"台账检查点", "Ledger checkpoint"},

		"allowed": {"已提供", "Data was given"}, "no_record": {"没有查到记录", "No record was found"},
		"denied": {"已拒绝，没有提供", "Denied: nothing was given"},

		"mode never": {"（不提供）", " (nothing)"}, "mode exists": {"（只问有没有）", " (only whether it exists)"},
		"mode compare":   {"（只核对是否一致）", " (only whether it matches)"},
		"mode predicate": {"（只问是否符合条件）", " (only whether it meets a condition)"},
		"mode mask":      {"（只看一部分）", " (only a part)"}, "mode value": {"（完整内容）", " (in full)"},

		"basis consent": {"您的同意", "Your consent"}, "basis statutory_duty": {"履行法定职责", "A duty under the law"},
		"basis emergency": {"紧急情况", "An emergency"}, "basis legal_claim": {"诉讼或仲裁需要", "A court or an arbitration"},
		"basis subject_request": {"您本人申请", "Your own request"},
		"basis deceased":        {"近亲属申请", "A near relative's request"},

		"by oidc": {"统一身份认证", "Identity provider"}, "by key": {"本人数字证书", "Your own certificate"},
		"by counter": {"服务窗口", "At a counter"}, "by demo": {"演示登录", "Demo login"},
	}
}

// matchTexts returns the further texts of a list with a match. They never change either.
func matchTexts() map[string]phrase {
	return map[string]phrase{
		"match": {"数据比对", "match"}, "admitted": {"已准予比对", "The match was permitted"},
		"roll": {"数据比对：您的号码和姓名与另外 %d 人一同送交比对，只问是否在册。",
			"Match: your number and name were checked with %d others, only for whether you are on record."},
		"hit": {"比对结果：您在册，或无法排除。这只是线索，不得仅凭比对结果停发待遇。",
			"Result of a match: you are on record, or could not be ruled out. This is only a lead, and no benefit " +
				"may stop on a match alone."},
	}
}
