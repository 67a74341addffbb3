package source_test

import (
	"testing"

	"github.com/xuri/excelize/v2"
)

func TestMergedSerialNumberIsNoAmount(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for title, want := range map[string]string{"序号": "true", "户序号": "true", "No.": "true", "金额": badValue} {
		lines := "号码,证号," + title + "\n" + idA + ",D-101,1\n" + idX + ",D-102\n"
		h.export(h.workbook(lines, func(f *excelize.File, s string) error { return f.MergeCell(s, "C2", "C3") }))
		h.open("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, "+
			"fields: {cert: 证号, area: %s}}}}", h.dir, marriage, title)
		h.wantTotal(idX, "sum(area)<=1", want)
	}
}
