package verify

import (
	"fmt"
	"maps"
)

// phrase is a text for the terminal and the verify page. Unlike words, it is not part of the evidence format.
type phrase struct{ zh, en string }

func (p phrase) in(lang string) string {
	if lang == "en" {
		return p.en
	}
	return p.zh
}

// displayLabels returns the labels for the terminal. They override those of the signed report, which cannot change.
func displayLabels(lang string) labels {
	w := labelsOf(lang)
	if lang != "en" {
		w.head, w.decision, w.judged, w.unjudged = "检查点", "判定复核", "已重新判定，结果一致", "未重新判定"
		w.of = "提供部门"
		w.subject = "当事人"
		w.views = "字段"
		w.list.basis = "授权依据"
		w.chains, w.whole, w.missing = "同一当事人的查询", "截至最后一条均已列入", "至少遗漏以下条目:"
		maps.Copy(w.terms, map[string]string{"fact": "状态变更", "denials": "超出配额的拒绝（汇总）",
			"gap-stale": "该条目未生效", "gap-undisclosed": "本文件未披露详情", "gap-no-facts": "本文件未包含判定依据",
			"gap-unread": "提供部门在适用规则前已拒收该请求", "gap-withheld": "规则允许，但提供部门报告无可用材料"})
		return w
	}
	w.head, w.asked, w.of, w.subject, w.unit, w.span = "checkpoint", "requester", "holder", "subject", "unit", "period"
	w.erased, w.because, w.disposed, w.how = "erased access", "reason", "disposed accesses", "method"
	w.decision, w.judged, w.unjudged = "decision", "re-evaluated, same result", "not re-evaluated"
	w.chains, w.whole, w.missing = "Accesses by subject", "complete up to the last one", "omits at least:"
	w.list.unknown, w.list.area = "not provided by either department", "bulk delivery for area"
	maps.Copy(w.terms, map[string]string{
		"gap-stale": "the entry took no effect", "gap-undisclosed": "the detail is not in this file",
		"gap-no-facts": "the decision inputs are not in this file",
		"gap-unread":   "the holder rejected the request before evaluating any rule",
		"gap-withheld": "the rules permit the request, but the holder reported no usable material",
		"fact":         "state change", "view": "audited read", "denials": "summary of denials over the quota",
		"erase-retention": "retention period expired", "erase-request": "requested by the person",
		"erase-court": "court order", "erase-error": "recorded by mistake",
		"stale": "stale: the inputs changed, so no data was released"})
	return w
}

// Text returns the outcome for a person, in Chinese ("zh") or English ("en").
func (r Report) Text(lang string) string {
	if proven := (phrase{"已核验：", "PROVEN: "}).in(lang); r.Proven && r.Fork != nil {
		return proven + r.Fork.Text(lang)
	} else if r.Proven && r.Certificate != nil {
		c := r.Certificate.in(lang)
		return proven + c.title() + "\n" + plainText(c.sections())
	} else if r.Proven && r.Responses != nil {
		c := r.Responses.in(lang)
		return proven + c.title() + "\n" + r.recorded().in(lang) + "\n" + plainText(c.sections())
	} else if r.Proven {
		return r.Partial.Text(lang) + proven + r.summary().in(lang) + "\n" + r.Evidence.Text(lang)
	}
	w := displayLabels(lang)
	s := fmt.Sprintf("%s: %s\n  %s\n", phrase{"未通过核验", "NOT PROVEN"}.in(lang), r.Reason, r.Reason.meaning().in(lang))
	if r.File != "" {
		s += phrase{"  文件: ", "  file: "}.in(lang) + visible(r.File) + "\n"
	}
	if r.Detail != "" {
		s += phrase{"  技术细节: ", "  cause: "}.in(lang) + visible(r.Detail) + "\n"
	}
	if r.List != nil {
		s += plainText(r.List.sections(w))
	}
	for _, wrong := range r.Wrong {
		s += fmt.Sprintf("  %s %d: %s: %s\n", w.entry, wrong.Entry, wrong.Reason, visible(wrong.Detail))
	}
	return s
}

// summary states in one sentence what a proven evidence file shows.
func (r Report) summary() phrase {
	n, signers := r.entryCount(), len(r.Cosigners)
	subject := phrase{fmt.Sprintf("%d 个条目已记入台账", n), fmt.Sprintf("%d entries are in", n)}
	if r.List != nil {
		subject = phrase{"查询记录与各部门的声明及台账一致", "the access list matches every department's statement and"}
	} else if n == 1 {
		subject.en = "1 entry is in"
	}
	by := phrase{fmt.Sprintf("%d 个部门中的 %d 个", r.Members, signers), fmt.Sprintf("%d of %d", signers, r.Members)}
	if r.Members < signers { // a former member cosigned, or the report was decoded from JSON
		by = phrase{fmt.Sprintf("%d 个部门", signers), fmt.Sprint(signers)}
	}
	return phrase{subject.zh + "，该台账经 " + by.zh + "会签。",
		subject.en + " a ledger that " + by.en + " departments cosigned."}
}

// recorded states in one sentence why a response certificate is proven.
func (r Report) recorded() phrase {
	n := len(r.Cosigners)
	return phrase{fmt.Sprintf("每份材料均经提供部门签名，相应的查询已记入台账，该台账经 %d 个部门会签。", n),
		fmt.Sprintf("Each holder signed its material, and each access is in a ledger that %d departments cosigned.", n)}
}

func (d Evidence) entryCount() uint64 {
	if d.Range != nil {
		return d.Range.Entries()
	}
	return uint64(len(d.Entries))
}

// Text returns what a fork file proves, in Chinese ("zh") or English ("en").
func (f ForkFinding) Text(lang string) string {
	w := displayLabels(lang)
	title := phrase{"台账出现分叉。同时签署两个冲突检查点的部门", "the ledger forked. Both conflicting checkpoints were signed by"}
	s := fmt.Sprintf("%s: %s\n  %s: %s\n", title.in(lang), join(f.Convicted), w.ledger, f.Origin)
	for _, h := range []SignedHead{f.First, f.Second} {
		s += fmt.Sprintf("  %s: %d, SM3 %s\n    %s: %s (%s)\n", w.head, h.Size, h.Root, w.cosigned, join(h.Cosigners),
			clock(h.Cosigned))
	}
	return s
}

func (r Reason) meaning() phrase {
	return map[Reason]phrase{
		"":                   {"无法读取该文件。", "The file could not be read."},
		ReasonTrust:          {"信任文件无效。", "The trust file is invalid."},
		ReasonContainer:      {"文件已损坏或被重新打包，请使用原文件。", "The file is damaged or was repacked. Use the original."},
		ReasonManifest:       {"文件清单格式有误。", "The manifest is malformed."},
		ReasonFormat:         {"本程序不支持该文件格式。", "This program does not support the file's format."},
		ReasonOrigin:         {"该文件与信任文件不属于同一台账。", "The file and the trust file are for different ledgers."},
		ReasonMissingFile:    {"压缩包缺少必需的文件。", "A required file is missing from the archive."},
		ReasonUnknownFile:    {"压缩包含有多余的文件。", "The archive contains an unexpected file."},
		ReasonFileDigest:     {"文件内容与清单不符。", "A file does not match the manifest."},
		ReasonManifestSig:    {"导出部门的签名无效。", "The exporter's signature is invalid."},
		ReasonCertificate:    {"证书缺失，或在签名时无效。", "A certificate is missing or was invalid at signing time."},
		ReasonMember:         {"签名者不是受信任的成员。", "A signer is not a trusted member."},
		ReasonMembership:     {"成员变更记录不完整或未经会签。", "The membership history is incomplete or not cosigned."},
		ReasonCheckpoint:     {"检查点格式有误。", "The checkpoint is malformed."},
		ReasonCosignature:    {"检查点的会签无效。", "A cosignature on the checkpoint is invalid."},
		ReasonQuorum:         {"会签部门数量不足。", "Too few departments cosigned the checkpoint."},
		ReasonLeaf:           {"条目格式有误。", "An entry is malformed."},
		ReasonInclusion:      {"条目或其证明与会签的台账不符。", "An entry or its proof does not match the cosigned ledger."},
		ReasonRange:          {"区间内的条目缺失、重复或顺序有误。", "Entries of the range are missing, repeated or out of order."},
		ReasonFrame:          {"帧（条目的签名批次）无效。", "A frame (a signed batch of entries) is invalid."},
		ReasonFrameRoot:      {"部门的签名未覆盖该条目。", "The author's signature does not cover the entry."},
		ReasonFrameSignature: {"条目的部门签名无效。", "The author's signature on an entry is invalid."},
		ReasonBody:           {"披露的详情与条目不符。", "A disclosed detail does not match its entry."},
		ReasonRequest:        {"条目与需求部门签名的请求不符。", "An entry does not match a request signed by the requester."},
		ReasonBasis:          {"判定依据缺失或不符。", "The inputs of a decision are missing or wrong."},
		ReasonRules:          {"判定所用的规则无法读取或签名不全。", "The rules of a decision are unreadable or not fully signed."},
		ReasonDecision:       {"重新判定的结果与记录不符。", "Re-evaluation does not give the recorded decision."},
		ReasonEvaluators:     {"两个判定程序结论不一致。", "The two policy evaluators disagree."},
		ReasonList:           {"查询记录的声明无效或缺少条目。", "The access list has an invalid statement or lacks an entry."},
		ReasonIncomplete:     {"有部门未出具声明或遗漏了查询。", "A department gave no statement or omitted an access."},
		ReasonReport:         {"随附的报告与条目不符。", "The enclosed report does not match the entries."},
		ReasonSplit:          {"两个密码引擎结果不一致。", "The two crypto engines disagree."},
		ReasonFork:           {"分叉证据文件无效。", "The fork evidence is invalid."},
		ReasonContradiction:  {"该文件不能证明台账分叉。", "The file does not show a fork."},
		ReasonNobody:         {"两个检查点冲突，但没有部门同时签署两者。", "The checkpoints conflict, but no department signed both."},
		ReasonAltered:        {"证明被改动、另存或已损坏。", "The certificate was edited, saved again or damaged."},
		ReasonIssuer:         {"证明上的部门不是签名的部门。", "The certificate names another department than its signer."},
		ReasonExpired:        {"证明不在有效期内。", "The certificate has expired, or is not valid yet."},
	}[r]
}
