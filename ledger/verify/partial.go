package verify

import (
	"fmt"
	"html"
	"slices"
	"time"

	"xinqiao/exchange"
)

// Partial is what the exporter knew that it lacked when it made a file. The entries of such a file are proven like any
// others, but the file may omit accesses or their details. It is zero for other files.
type Partial struct {
	// Awaited and Removed had not returned the details of newer accesses since the exporter's restore.
	Awaited []exchange.Dept `json:"awaited,omitempty"`
	Removed []exchange.Dept `json:"removed,omitempty"`
	// UnsearchedBefore is set if the exporter could not search the entries before that time. Whole seconds, UTC.
	UnsearchedBefore time.Time `json:"unsearchedBefore,omitzero"`
}

// IsZero reports whether nothing is known to be missing.
func (p Partial) IsZero() bool {
	return len(p.Awaited)+len(p.Removed) == 0 && p.UnsearchedBefore.IsZero()
}

func (p Partial) valid() bool {
	invalid := func(d exchange.Dept) bool { return !d.Valid() }
	return !slices.ContainsFunc(slices.Concat(p.Awaited, p.Removed), invalid) &&
		p.UnsearchedBefore.Location() == time.UTC && p.UnsearchedBefore.Nanosecond() == 0
}

// Text returns the warning that precedes every report, in Chinese ("zh") or English ("en"), or "" if p is zero. The
// signed reports have it too, so its words are part of the evidence format.
func (p Partial) Text(lang string) string {
	if p.IsZero() {
		return ""
	}
	text := phrase{"不完整：导出部门声明，本文件可能缺少查询记录或其详情。\n",
		"PARTIAL: the exporter states that this file may omit accesses or their details.\n"}.in(lang)
	add := func(label phrase, value string) { text += "  " + label.in(lang) + ": " + value + "\n" }
	if len(p.Awaited) > 0 {
		add(phrase{"从备份恢复后尚未交回详情的部门", "after a restore, awaits details from"}, join(p.Awaited))
	}
	if len(p.Removed) > 0 {
		add(phrase{"交回详情前已被移除的部门", "removed before returning details"}, join(p.Removed))
	}
	if !p.UnsearchedBefore.IsZero() {
		add(phrase{"无法检索此时间之前的条目", "could not search entries before"}, clock(p.UnsearchedBefore))
	}
	return text + "\n"
}

// html is Text for report.html.
func (p Partial) html(lang string) string {
	if p.IsZero() {
		return ""
	}
	return fmt.Sprintf("<pre lang=%q role=\"alert\"><strong>%s</strong></pre>\n", lang, html.EscapeString(p.Text(lang)))
}
