package search

import (
	"errors"
	"net/url"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/core/webui"
)

// sunday is in the first hour of 3 January in China, and still on the 2nd in UTC.
var sunday = time.Date(2027, 1, 3, 0, 30, 0, 0, exchange.Zone()).UTC()

func TestReadWords(t *testing.T) {
	const december = "from=2026-12-01&to=2026-12-31"
	for want, texts := range map[string][]string{
		"period=last-month": {"上个月", "上月", "上一个月的查询", "Last  Month"},
		december: {"2026-12", "2026/12", "2026.12", "２０２６－１２", "2026年12月", "2026 年 12 月份", "12月", "十二月",
			"去年12月", "December", "dec 2026", "in December"},
		"from=2027-01-01&to=2027-01-31": {"1月", "今年一月"},
		"from=2026-12-05&to=2026-12-05": {"2026-12-05", "2026/12/5", "12月5号", "十二月五日", "Dec 5, 2026",
			"5 December 2026"},
		"from=2026-12-01&to=2027-01-03": {"12月以来", "since December", "上个月至今"},
		"from=2026-10-01&to=2026-12-31": {"第四季度", "2026年4季度", "10月 11月 12月", "10月到12月"},
		"from=2026-11-01&to=2026-11-30": {"上上个月"},
		"from=2027-01-01&to=2027-01-01": {"前天"},
		"search.periods":                {"12月1日 12月18日", "10月 12月", "12月1日至12月3日 12月24日", "since"},
		"from=2026-12-25&to=2026-12-25": {"十二月二十五日"},
		"from=2026-01-01&to=2026-12-31": {"2026", "2026年", "2026年度"},
		"from=2026-12-01&to=2026-12-15": {"2026-12-01至2026-12-15", "2026-12-01 ~ 2026-12-15", "2026-12-01..2026-12-15",
			"从12月1日到12月15日", "12月1日到15日", "12月1日-12月15日", "from 2026-12-01 to 2026-12-15"},
		"from=2025-11-01&to=2026-01-31":                {"2025年11月至1月"},
		"from=2026-12-01&to=2027-01-31":                {"上个月和本月"},
		"period=last-7-days":                           {"最近7天", "近七天", "最近一周", "past 7 days", "past week"},
		"period=last-90-days":                          {"近三个月", "last 3 months"},
		"period=yesterday":                             {"昨天"},
		"period=last-year":                             {"去年"},
		"outcome=denied":                               {"拒绝", "被拒绝的", "未通过", "不允许", "Denied", "refused requests"},
		"outcome=allowed":                              {"准予", "通过"},
		"outcome=no_record":                            {"无记录", "没有记录", "no record"},
		"cases=none":                                   {"查无办件", "查无此办件", "没有办件的查询", "without a case"},
		"outcome=denied&period=last-month | 民政":        {"上个月 民政 拒绝", "上个月民政被拒绝的查询", "民政上月被拒"},
		december + " | op-0417":                        {"op-0417 2026-12", "12月op-0417的访问记录"},
		"outcome=denied | ZJ-2026-12":                  {"ZJ-2026-12 拒绝"},
		"outcome=denied | 2026-07":                     {"2026-07 拒绝"}, // a case has that number
		"period=last-month | marriage":                 {"marriage last month"},
		"search.no_date":                               {"2026-13", "2026-02-30", "13月", "最近0天", "1999-12"},
		"search.outcomes":                              {"拒绝 准予"},
		"outcome=denied&period=this-week | 婚姻 op-0502": {"本周 婚姻 op-0502 拒绝"},
		// These mean something else, or nothing.
		"": {"未拒绝", "没有被拒绝", "not denied", "上上周", "12月前", "declaration", "ZJ-2026-12", "2026-12-A", "20261205",
			"990102199208250017", "婚姻"},
	} {
		for _, text := range texts {
			f, rest, err := readPhrases(text, sunday, func(phrase string) bool { return phrase == "2026-07" })
			got, _ := url.QueryUnescape(strings.TrimPrefix(f.At(""), "?"))
			if refusal, ok := errors.AsType[webui.Refusal](err); ok {
				_, _, got, _ = refusal.Refusal()
			} else if got != "" && rest != "" {
				got += " | " + rest
			}
			if got != want {
				t.Errorf("%q is read as %q, want %q", text, got, want)
			}
		}
	}
}

func FuzzReadWords(f *testing.F) {
	for _, text := range []string{"上个月民政被拒绝的查询", "2025年11月至1月", "Dec 5, 2026", "最近999年", "ſep 0", "\xff2026-1"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		said, _, err := readPhrases(text, sunday, func(string) bool { return false })
		if err != nil {
			return
		}
		if dated := said.Fixed(sunday); dated["period"] != "" || dated["from"] > dated["to"] {
			t.Errorf("%q gives the period %v", text, said)
		}
	})
}

func TestHeadingsReverseTheOrder(t *testing.T) {
	for sort, want := range map[string][2]string{"": {"?sort=time", "?sort=item"}, "time": {"", "?sort=item"},
		"item": {"?sort=time", "?sort=-item"}, "-item": {"?sort=time", "?sort=item"}} {
		links := headings(view.Filter{}.With("sort", sort))
		for i, column := range []string{"time", "item"} {
			if got := strings.TrimPrefix(links[column].Address, "/console/ledger"); got != want[i] {
				t.Errorf("sorted by %q, the heading %s leads to %q, want %q", sort, column, got, want[i])
			}
		}
	}
}
