package verify

import (
	"fmt"
	"strconv"
	"time"

	"xinqiao/exchange"
)

// listLabels are the labels of an access list without names. Like words, they are part of the format.
type listLabels struct {
	title, period, count, stated, silent, omitted, exception, deferred string
	basis, detail, erased, unknown, inquiries, area                    string
}

func listLabelsOf(lang string) listLabels {
	if lang == "en" {
		return listLabels{title: "Accesses to a person's data", period: "period", count: "accesses",
			stated: "statements from", silent: "NO STATEMENT FROM", omitted: "LEFT OUT BY", exception: "note",
			deferred: "An access whose notice is lawfully deferred appears only when the deferral ends.",
			basis:    "legal basis", detail: "detail", erased: "erased", unknown: "no party has given it",
			inquiries: "Logins to the portal", area: "in the table of area"}
	}
	return listLabels{title: "个人数据查询记录", period: "期间", count: "查询次数",
		stated: "已出具声明的部门", silent: "未出具声明的部门", omitted: "有遗漏的部门", exception: "说明",
		deferred: "依法暂缓告知的查询，在暂缓期满后才会列出。",
		basis:    "合法性基础", detail: "详情", erased: "已删除", unknown: "双方均未提供", inquiries: "门户登录记录",
		area: "随区域数据回流"}
}

func (l AccessList) sections(w labels) []section {
	if l.Names != nil {
		return l.named(w.lang).sections()
	}
	lw := w.list
	summary := section{lw.title, []line{{w.subject, l.Subject}, {lw.period, clock(l.Since) + " – " + clock(l.Until)},
		{lw.count, strconv.Itoa(len(l.Accesses))}, {lw.stated, join(l.Stated)}}}
	if len(l.Silent) > 0 {
		summary.lines = append(summary.lines, line{lw.silent, join(l.Silent)})
	}
	for _, o := range l.Omissions {
		summary.lines = append(summary.lines, line{lw.omitted, fmt.Sprintf("%s (%s %d)", o.Dept, w.entry, o.Index)})
	}
	codes := func(depts ...exchange.Dept) string { return join(depts) }
	summary.lines = append(summary.lines, l.formerLines(w.lang, codes)...)
	summary.lines = append(summary.lines, line{lw.exception, lw.deferred})
	out := []section{summary}
	for _, a := range l.Accesses {
		out = append(out, section{fmt.Sprintf("%s %d", w.entry, a.Index), a.lines(w, lw)})
	}
	out = append(out, l.named(w.lang).actSections()...)
	if len(l.Inquiries) > 0 {
		logins := section{title: lw.inquiries}
		for _, q := range l.Inquiries {
			logins.lines = append(logins.lines, line{clock(time.UnixMilli(q.At)), q.Method})
		}
		out = append(out, logins)
	}
	for _, s := range out {
		for i := range s.lines {
			s.lines[i].value = visible(s.lines[i].value)
		}
	}
	return out
}

func (a ListedAccess) lines(w labels, lw listLabels) []line {
	lines := []line{{w.when, clock(a.Time)}, {w.asked, string(a.Requester)}, {w.of, string(a.Holder)},
		{w.outcome, w.term(a.Outcome.String())}}
	d := a.Detail
	switch {
	case a.Erased:
		return append(lines, line{lw.detail, lw.erased})
	case d == nil:
		return append(lines, line{lw.detail, lw.unknown})
	}
	var fields []string
	for _, v := range d.Views {
		fields = append(fields, fmt.Sprintf("%s (%s)", v.Field, v.Mode))
	}
	lines = append(lines, line{w.item, string(d.Item)}, line{w.views, join(fields)}, line{w.purpose, string(d.Purpose)},
		line{w.matter, string(d.Matter)}, line{w.case_, string(d.Case)})
	if d.Basis != "" {
		lines = append(lines, line{lw.basis, d.Basis})
	}
	if d.Area != "" {
		lines = append(lines, line{lw.area, d.Area})
	}
	if d.Roll > 0 {
		n := AccessList{}.named(w.lang)
		lines = append(lines, n.line("match", n.match(d)))
	}
	return lines
}
