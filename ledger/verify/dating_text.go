package verify

import (
	"fmt"
	"strconv"

	"xinqiao/ledger/timestamp"
)

// Summary returns the date, or why there is none, in Chinese ("zh") or English ("en").
func (d *Dating) Summary(lang string) string {
	if !d.Valid() {
		return d.Reason.meaning().in(lang)
	}
	format := phrase{"本文件中的台账条目不晚于 %s 已经存在（时间戳机构：%s）。",
		"The ledger entries in this file existed no later than %s, according to %s."}
	return fmt.Sprintf(format.in(lang), clock(d.NoLaterThan), visible(d.Authority))
}

// Text returns the lines that precede the report of a proven file. It returns nothing if d is nil.
func (d *Dating) Text(lang string) string {
	if d == nil {
		return ""
	}
	if !d.Valid() {
		return d.failureText(lang)
	}
	var lines []line
	if d.NewestEntry != nil {
		scope := phrase{"条目 %d 及之前的条目，以及它们以哈希值固定的内容；不含导出时间",
			"entries up to %d and what they commit to, not the export"}
		lines = append(lines, line{phrase{"证明范围", "covers"}.in(lang), fmt.Sprintf(scope.in(lang), *d.NewestEntry)})
	}
	if d.Renewals > 0 {
		lines = append(lines, line{phrase{"续期次数", "renewals"}.in(lang), strconv.Itoa(d.Renewals)})
	}
	lines = append(lines,
		line{phrase{"时间戳文件有效期至", "stamp file valid until"}.in(lang), clock(d.Expires)},
		line{phrase{"未检查", "not checked"}.in(lang),
			phrase{"时间戳机构的证书是否已被吊销", "revocation of the time-stamping authority's certificates"}.in(lang)})
	return phrase{"时间戳有效：", "DATED: "}.in(lang) + d.Summary(lang) + "\n" + plainText([]section{{lines: lines}}) + "\n"
}

func (d *Dating) failureText(lang string) string {
	title := phrase{"时间戳无法核验", "TIME-STAMP CANNOT BE CHECKED"}
	if d.Verdict == timestamp.Invalid.String() {
		title = phrase{"时间戳无效", "TIME-STAMP INVALID"}
	}
	s := fmt.Sprintf("%s: %s\n  %s\n", title.in(lang), d.Reason, d.Summary(lang))
	if d.Detail != "" {
		s += phrase{"  技术细节: ", "  cause: "}.in(lang) + visible(d.Detail) + "\n"
	}
	return s + phrase{"  文件本身已通过核验，见下文。\n\n", "  The file itself is proven, as follows.\n\n"}.in(lang)
}

func (r StampReason) meaning() phrase {
	return map[StampReason]phrase{
		StampNoEntries: {"个人的记录证明和分叉证据文件不含台账条目的证明，不能用时间戳证明其时间。",
			"A citizen's certificate or a fork file proves no ledger entry, so a time-stamp cannot date it."},
		StampFormat: {"这不是时间戳文件，或文件已损坏，或其格式需要更新版本的程序。",
			"This is not a stamp file, or it is damaged, or its format needs a newer program."},
		StampUntrusted: {"缺少该时间戳机构的根证书或中间证书。请向该机构索取。",
			"The time-stamping authority's root or intermediate certificate is missing. Get it from that authority."},
		StampExpired: {"时间戳机构的证书不在有效期内，且没有有效的续期。请核对本机日期，或索取新的时间戳文件。",
			"The time-stamping authority's certificate is not valid now, and no valid renewal covers the stamp. " +
				"Check this computer's date, or ask for a new stamp file."},
		StampUnsupported: {"时间戳使用了本程序不支持的算法或扩展。",
			"The time-stamp uses an algorithm or extension that this program does not support."},
		StampOtherEvidence: {"该时间戳文件属于另一份证据。请索取本文件的时间戳文件。",
			"The stamp file was made for other evidence. Ask for the stamp file of this one."},
		StampInvalid: {"时间戳的签名、证书或证明有误，请勿采信其中的时间。",
			"A signature, certificate or proof in the stamp file is wrong. Do not rely on its time."},
	}[r]
}
