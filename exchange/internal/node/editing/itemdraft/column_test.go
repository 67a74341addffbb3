package itemdraft

import (
	"strings"
	"testing"

	"xinqiao/exchange"
)

func TestDatesAndSerialsAreNotReinterpreted(t *testing.T) {
	for _, c := range []struct{ title, cells, want string }{
		{"补贴期间", "2026.1-12|2026/1-6", "text"}, {"起始日期", "44259|44260.5", "date"},
		{"起始日期", "44259|2021/3/5|长期", "date"}, {"起始日期", "20210304", "date"}, {"起始日期", "20210300", "code"},
		{"补贴月份", "202103", "code"}, {"出生年月", "1960.10", "code"}, {"金额", "44259|202103", "number"},
		{"序号", "1||2", "number"}, {"编号", "1|1|2", "code"}, {"No.", "1|2", "number"},
	} {
		column := newColumns([]string{c.title})[0]
		for cell := range strings.SplitSeq(c.cells, "|") {
			column.observe(cell, exchange.Synthetic)
		}
		if got := column.fieldType(); got != c.want || column.coded() {
			t.Errorf("%s with %s: got %s, coded %t; want %s", c.title, c.cells, got, column.coded(), c.want)
		}
	}
}
