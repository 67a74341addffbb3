package table_test

import (
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange/internal/supply/table"
)

func wantColumns(t *testing.T, data []byte, names []string, want string) {
	t.Helper()
	r, err := table.Open(data, table.Options{Columns: names})
	check(t, err)
	defer r.Close()
	if got := strings.Join(r.Columns(), ","); got != want {
		t.Errorf("columns %q: got %s, want %s", names, got, want)
	}
}

func TestTwoRowHeader(t *testing.T) {
	for header, want := range map[string]string{
		"逝者信息,,丧事承办人,\n姓名,身份证号,姓名,身份证号":    "逝者姓名,逝者身份证号,丧事承办人姓名,丧事承办人身份证号",
		"男方,男方,女方,女方\n姓名,身份证号,姓名,身份证号":     "男方姓名,男方身份证号,女方姓名,女方身份证号",
		",,配偶,\n姓名,身份证号,姓名,身份证号":           "姓名,身份证号,配偶姓名,配偶身份证号",
		"姓名,身份证号,配偶,\n,,姓名,身份证号":           "姓名,身份证号,配偶姓名,配偶身份证号",
		"序号,人员信息,,备注\n,身份证号,姓名,":           "序号,身份证号,姓名,备注",
		"序号,身份证号,补贴情况,,,备注\n,,标准,月数,金额,":   "序号,身份证号,标准,月数,金额,备注",
		"面积,身份证号,补贴情况,,备注\n（亩）,,标准,金额,":    "面积（亩）,身份证号,标准,金额,备注",
		"Holder,,Spouse,\nName,ID,Name,ID": "Holder Name,Holder ID,Spouse Name,Spouse ID",
	} {
		row := "\n1,$A" + strings.Repeat(",2", strings.Count(want, ",")-1) + "\n"
		text := "名册\n" + header + row + header + row
		page := "<table><tr><td>" + strings.NewReplacer("\n", "<tr><td>", ",", "<td>").Replace(text) + "</table>"
		names := strings.Split(want, ",")
		for _, data := range [][]byte{[]byte(expand(text)), []byte(expand(page)),
			save(t, fill(t, excelize.NewFile(), first, text))} {
			for _, names := range [][]string{nil, names, names[1:2]} {
				wantColumns(t, data, names, want)
				layout, rows := readLayout(t, data, table.Options{Columns: names})
				if rows != 2 || strings.Join(layout.Notes, "|") != "名册" {
					t.Errorf("%q, columns %q: %d rows, notes %q", header, names, rows, layout.Notes)
				}
			}
		}
	}
}

func TestTwoRowHeaderWithMergedCells(t *testing.T) {
	f := fill(t, excelize.NewFile(), first, "编号,逝者信息,,火化日期,承办人\n,姓名,身份证号,,姓名,身份证号\n1,甲,$A,2026-05-01,乙,$X")
	check(t, f.MergeCell(first, "A1", "A2"), f.MergeCell(first, "B1", "C1"), f.MergeCell(first, "D1", "D2"),
		f.MergeCell(first, "E1", "F1"))
	wantColumns(t, save(t, f), nil, "编号,逝者姓名,逝者身份证号,火化日期,承办人姓名,承办人身份证号")
}

func TestColumnNamedByUpperTitle(t *testing.T) {
	data := []byte(expand("身份证号,补贴情况,,备注\n,标准,金额,\n$A,1,2,a\n"))
	for _, names := range [][]string{{"身份证号"}, {"身份证号", "补贴情况"}} {
		r, err := table.Open(data, table.Options{Columns: names})
		check(t, err)
		if at, err := r.Index("补贴情况"); at != 1 || err != nil {
			t.Errorf("columns %q: got %d, %v", names, at, err)
		}
	}
}

func TestOneRowHeaderKeepsItsNeighbours(t *testing.T) {
	wantRows(t, "untitled remark", []byte("姓名,部门,\n测一,民政局,已调离\n"), table.Options{Columns: []string{"姓名"}},
		"2:测一|民政局")
	wantColumns(t, []byte("姓名,电话,部门,\n测一,,民政局,已调离\n"), nil, "姓名,电话,部门")
	wantColumns(t, []byte(expand("填报单位：某局,,单位：元,\n姓名,身份证号,姓名,金额\n甲,$A,乙,1\n")), nil, "姓名,身份证号,姓名,金额")
}
