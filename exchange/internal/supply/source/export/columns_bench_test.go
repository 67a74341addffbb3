package export_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"xinqiao/exchange"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

// BenchmarkLoadColumns loads a register with one column of each common kind that the item does not share. A kind whose
// every cell meets a regular expression stands out from "digits".
func BenchmarkLoadColumns(b *testing.B) {
	const rows = 100_003
	moment := func(i int) time.Time { return time.Unix(1_000_000_000+int64(i)*7919, 0).UTC() }
	dates := func(layout string) func(int) string { return func(i int) string { return moment(i).Format(layout) } }
	numbers := func(format string) func(int) string { return func(i int) string { return fmt.Sprintf(format, i) } }
	for _, c := range []struct {
		name, title string
		cell        func(row int) string
	}{
		{"digits", "电话", numbers("139%08d")},
		{"amounts", "GZ", numbers("%d.50")},
		{"serial numbers", "SLBH", numbers("2023%08d")},
		{"case numbers", "AH", numbers("2023鲁民字第%d号")},
		{"timestamps", "DJSJ", dates(time.DateTime)},
		{"zoned timestamps", "DJSJ", dates(time.RFC3339)},
		{"afternoons", "DJSJ", dates("2006/1/2 3:04:05 PM")},
		{"months", "FFNY", dates("200601")},
		{"Chinese dates", "核定日期", dates("2006年1月2日")},
		{"branches", "工作单位", numbers("示例有限公司（第%d分公司）")},
		{"addresses", "住址", func(i int) string { return fmt.Sprintf("示例市示例路%d号", i/3) }},
		{"employers", "DW", func(i int) string { return fmt.Sprintf("示例第%d销售公司", i%3000) }},
		{"shops", "商户名称", numbers("示例第%d销售公司")},
		{"partnerships", "DW", numbers("示例第%d销售中心（有限合伙）")},
		{"streets", "ZZ", numbers("太原街%d号")},
		{"noted names", "姓名", func(i int) string { return fmt.Sprintf("测%c%c（户主）", '一'+i%500, '一'+i/500) }},
		{"descriptions", "MS", numbers("中学第%d班学员")},
		{"words", "EMAIL", numbers("user%d@example.org")},
	} {
		b.Run(c.name, func(b *testing.B) {
			h := NewHolder(b)
			content := []byte("号码,值," + c.title + "\n")
			for i := range rows {
				content = fmt.Appendf(content, "%s,%d,%s\n", Numbered(i), 20_000+i%50_000, c.cell(i))
			}
			h.Export(string(content))
			for b.Loop() {
				h.Must(h.AttachExport(exchange.Real, "number", ""))
				h.Must(errors.Join(h.Probe(b.Context()), h.Close()))
			}
		})
	}
}
