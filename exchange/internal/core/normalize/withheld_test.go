package normalize_test

import (
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

func TestWithheldValues(t *testing.T) {
	for want, cells := range map[string]string{
		"masked": "******|*|张**|张*|张＊三|*小明|138****1234|138XXXX1234|张××|幸福路*号|a***@example.org|●●●●|(010)****12",
		"stand-in": "__debezium_unavailable_value|(BLOB)|(BLOB) 1.2 KB|[BLOB - 12 B]|<CLOB>|[REDACTED]|已脱敏|（已脱敏）|" +
			"<Binary data>|<memory at 0x7f00>",
	} {
		for cell := range strings.SplitSeq(cells, "|") {
			if got, err := value("text", cell); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: got %q, %v; want %s", cell, got, err, want)
			}
		}
	}
	for cell := range strings.SplitSeq("3*4|3米×4米|长*宽|*ST测试|A*|*餐饮服务*餐费|XXXL|×|★★★|3#楼|零售。***|脱敏治疗|(2025)1号", "|") {
		if got, err := value("text", cell); got != cell {
			t.Errorf("%q: got %q, %v", cell, got, err)
		}
	}
	for _, field := range []exchange.CatalogueField{{Values: []string{"***"}}, {Pattern: `\*+`}} {
		if got, err := (normalize.Format{}).Value(field, " *** "); got != "***" {
			t.Errorf("%+v: got %q, %v", field, got, err)
		}
	}
}

func TestNoEnd(t *testing.T) {
	for _, cell := range []string{"长期", "长　期", "永久", "长期有效", "无固定期限", "无期限", "Permanent"} {
		date, err := value("date", cell)
		if text, _ := value("text", cell); date != "9999-12-31" || text != cell {
			t.Errorf("%q: date %q, %v; text %q", cell, date, err, text)
		}
	}
	for _, cell := range []string{"至今", "非长期", "待定", "一直有效"} {
		got, err := value("date", cell)
		if err == nil || !strings.Contains(err.Error(), "codes or the contract's no_end") {
			t.Errorf("%q: got %q, %v", cell, got, err)
		}
	}
}
