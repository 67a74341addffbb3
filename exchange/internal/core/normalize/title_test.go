package normalize_test

import (
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

func TestRangeOfMonthsIsNoDay(t *testing.T) {
	for _, raw := range []string{"2026.1-12", "2026年7-12月", "2026年7-12", "2026/1-6", "2026 1-6", "2026-1.12",
		"２０２６．１－１２", "2026年1月-12月", "2026.1~12", "202601-12", "1-12/2026", "二〇二六年七-十二"} {
		if day, err := (normalize.Format{DateOrder: normalize.DayFirst}).Date(raw); err == nil {
			t.Errorf("%s is read as %s", raw, day)
		}
	}
	for _, raw := range []string{"2026. 1. 12", "2026 1 12", "2026 年 1 月 12 日", "2026年1月12", "12.1.2026"} {
		if day, err := (normalize.Format{DateOrder: normalize.DayFirst}).Date(raw); day != "2026-01-12" {
			t.Errorf("%s: got %q, %v", raw, day, err)
		}
	}
}

func TestDayNumberUnderDateTitle(t *testing.T) {
	for titles, bad := range map[string]bool{
		"起始日期|参加工作时间|有效期至|补贴月份|出生日期（公历）|start_date": true,
		"金额|本期|1月|租金（元/月）|服务时间（分钟）|累计时间|编号":         false,
	} {
		for title := range strings.SplitSeq(titles, "|") {
			fields := []exchange.CatalogueField{{Title: title, Type: "number"}, {Title: title, Type: "text"}}
			for _, field := range fields {
				if _, err := (normalize.Format{}).Value(field, "44259"); (err != nil) != bad {
					t.Errorf("%s of type %s: got %v", title, field.Type, err)
				}
			}
		}
	}
}
