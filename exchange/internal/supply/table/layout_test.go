package table_test

import (
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange/internal/supply/table"
)

func readLayout(t *testing.T, data []byte, o table.Options) (layout table.Layout, rows int) {
	t.Helper()
	r, err := table.Open(data, o)
	check(t, err)
	defer r.Close()
	for ; ; rows++ {
		_, err := r.Next()
		if err == io.EOF {
			return r.Layout(), rows
		}
		check(t, err)
	}
}

func TestUnit(t *testing.T) {
	for want, titles := range map[string]string{
		"万元":  "收入（万元）|万元|收入/万元|收入万元|收入_万元|收入(单位：万元)|收入【万元人民币】|收入（税前，万元）|收入\n(万 元)",
		"元":   "Income (yuan)|RMB|income_cny|金额（人民币）|（元）",
		"千元":  "人民币千元|RMB thousand|in thousands of yuan",
		"百万元": "收入百万元",
		"平方米": "面积/㎡|面积(m²)|平米|area (sq. m)|square metres",
		"元/月": "租金（元/月）|租金/元/月|元每月",
		"":    "单元|工作单位|收入/月|收入（税前）|年度|item|5万元|5 万元|单位：元宝区民政局",
	} {
		for title := range strings.SplitSeq(titles, "|") {
			if got := table.Unit(title); got != want {
				t.Errorf("Unit(%q) = %q, want %q", title, got, want)
			}
		}
	}
}

func TestLayoutOfTitlesAndFooters(t *testing.T) {
	for lines, want := range map[string]table.Layout{
		"金额单位:万元|（万元）|单位：,万元|填报单位：某局 单位：万元 制表：甲|注：金额以万元计": {Units: []string{"万元"}},
		"单位：元、㎡|unit: yuan,面积单位：平方米":                      {Units: []string{"元", "平方米"}},
		"in thousands": {Units: []string{"千"}},
		"第1页/共5页|共5页 第1页|页码：1/5|Page 1 of 5|第 1 页,共 5 页|某局,第1/5页|制表：甲,页码：,1/5": {Pages: 1, StatedPages: 5},
		"第1页/共2页\n第2页/共2页\n第2页":                                       {Pages: 2, StatedPages: 2},
		"仅显示前1000条|（未完）|showing 1-20 of 95|显示第 1 到第 20 条记录，总共 95 条记录": {Truncated: true},
		"填报单位：某局|单位：人民政府|单位：万安县民政局|注：含未完成的登记|showing 1-1 of 1|年,月,日":  {},
	} {
		for line := range strings.SplitSeq(lines, "|") {
			for _, text := range []string{line + "\n$H\n$A,a\n", "$H\n$A,a\n" + line} {
				got, rows := readLayout(t, []byte(expand(text)), table.Options{Columns: columns})
				got.Notes = nil
				if rows != 1 || !reflect.DeepEqual(got, want) {
					t.Errorf("%q: %d rows, %+v; want %+v", text, rows, got, want)
				}
			}
		}
	}
	for text, want := range map[string]table.Layout{
		"号,收入/元\n$A,1\n号,收入/元\n$X,2\n":   {},
		"$H\n本人,税前（元）\n$A,1\n":           {Units: []string{"元"}},
		"$H\n-,万元\n$A,1\n$X,2\n":         {Units: []string{"万元"}},
		"$H\n$A,1\n$X,2":                 {Unterminated: true},
		"$H\n$A,单位：元\n接下页\n$X,第1页/共5页\n": {},
	} {
		got, rows := readLayout(t, []byte(expand(text)), table.Options{})
		got.Notes = nil
		if rows != 2 || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %d rows, %+v; want %+v", text, rows, got, want)
		}
	}
}

func TestSignatureRows(t *testing.T) {
	for wantRows, lines := range map[int]string{
		1: "单位负责人：甲,,经办人：乙|分管领导（签字）：,甲,年 月 日|某局（盖章）\n2025年1月5日|单位盖章|负责人签字,,经办人签字|" +
			"负责人,甲,经办人,乙|联系人：,甲,联系电话：,13800001234|合计,5,复核：甲|Approved by: J|审核意见：同意|经办人____",
		2: ",张三|张三,经办人：乙|,负责人|科长,张三,审核员|,未签字|,2025-01-05|经办人：,$X|电话：,$X|姓名：张三|张三,返回最近24条",
	} {
		for line := range strings.SplitSeq(lines, "|") {
			if _, rows := readLayout(t, []byte(expand("$H\n$A,a\n"+line)), table.Options{}); rows != wantRows {
				t.Errorf("%q: %d rows, want %d", line, rows, wantRows)
			}
		}
	}
}

func TestOtherSheets(t *testing.T) {
	f := fill(t, excelize.NewFile(), first, "$H\n$A,a")
	for _, sheet := range [][2]string{{"hidden", "状况,身份证号\nb,$X"}, {"continued", "续表\n$X,b"}, {"empty", ""},
		{"template", "$H\n合计,0"}, {"codes", "990102001001,东区"}, {"notes", "示例：$X"}, {"staff", "经办,证件\n甲,$X"}} {
		fill(t, f, sheet[0], sheet[1])
	}
	check(t, f.SetSheetVisible("hidden", false))
	for _, names := range [][]string{nil, columns} {
		got, _ := readLayout(t, save(t, f), table.Options{Sheet: first, Columns: names})
		if !slices.Equal(got.OtherSheets, []string{"hidden", "continued"}) {
			t.Errorf("columns %q: got %q", names, got.OtherSheets)
		}
	}
}

func TestStruck(t *testing.T) {
	f := fill(t, excelize.NewFile(), first, "$H\n$A,a\n$A,b\n$A,13800001234\n$A\n,e\n$A\n,g\n,h")
	font := &excelize.Font{Strike: true}
	style, err := f.NewStyle(&excelize.Style{Font: font})
	check(t, err, f.SetRowStyle(first, 2, 2, style),
		f.SetCellRichText(first, "B5", []excelize.RichTextRun{{Text: "52", Font: font}, {Text: "48"}}),
		f.SetCellRichText(first, "A6",
			[]excelize.RichTextRun{{Text: idA[:6], Font: font}, {Text: idA[6:], Font: font}}),
		f.SetCellRichText(first, "B7", []excelize.RichTextRun{{Text: "f", Font: &excelize.Font{Bold: true}}}),
		f.SetCellRichText(first, "A9", []excelize.RichTextRun{{Text: idA, Font: font}, {Text: idX}}))
	for _, cell := range []string{"A3", "B4", "B7", "B8"} {
		check(t, f.SetCellStyle(first, cell, cell, style))
	}
	o := table.Options{MarkBadCells: true}
	wantRows(t, "shared", save(t, f), o, "2~$A|a 3~$A|b 4:$A|#STRUCK! 5:$A|#STRUCK! 6~$A|e 7:$A|f 8~|g 9~$A$X|h")
	wantError(t, "unmarked row", save(t, f), table.Options{}, "line 2: the row is struck")

	inline := strings.Replace(rawRows, "<r>", "<r><rPr><strike/></rPr>", 1)
	wantRows(t, "inline", rawWorkbook(t, inline), o, "3:$A|#STRUCK!")
	wantError(t, "unmarked cell", rawWorkbook(t, inline), table.Options{}, "column 2: all or part")
	wantRows(t, "off", rawWorkbook(t, strings.Replace(inline, "<strike", `<strike val="0"`, 1)), o, "3:$A|已婚")
}
