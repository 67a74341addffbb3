package export_test

import (
	"testing"

	"github.com/xuri/excelize/v2"

	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

func TestMergedSerialNumberIsNoAmount(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for title, want := range map[string]string{"序号": "true", "户序号": "true", "No.": "true", "金额": BadValue} {
		lines := "号码,证号," + title + "\n" + IDA + ",D-101,1\n" + IDX + ",D-102\n"
		h.Export(h.Workbook(lines, func(f *excelize.File, s string) error { return f.MergeCell(s, "C2", "C3") }))
		h.Open("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, "+
			"fields: {cert: 证号, area: %s}}}}", h.Dir, Marriage, title)
		h.WantTotal(IDX, "sum(area)<=1", want)
	}
}
