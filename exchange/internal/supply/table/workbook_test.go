package table_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange/internal/supply/table"
)

const first = "Sheet1"

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// fill writes comma-separated lines to a sheet as text cells.
func fill(t *testing.T, f *excelize.File, sheet, text string) *excelize.File {
	_, err := f.NewSheet(sheet)
	for i, line := range strings.Split(expand(text), "\n") {
		check(t, err, f.SetSheetRow(sheet, fmt.Sprint("A", i+1), new(strings.Split(line, ","))))
	}
	return f
}

func save(t *testing.T, f *excelize.File, o ...excelize.Options) []byte {
	var out bytes.Buffer
	check(t, f.Write(&out, o...))
	return out.Bytes()
}

func archive(t *testing.T, parts map[string]string) []byte {
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for name, content := range parts {
		part, err := w.CreateHeader(&zip.FileHeader{Name: name})
		check(t, err)
		_, err = io.WriteString(part, content)
		check(t, err)
	}
	check(t, w.Close())
	return out.Bytes()
}

const rawRows = `<row><c t="inlineStr"><is><t>身份证号</t></is></c><c t="str"><v>状况</v></c></row>` +
	`<row r="3"><c r="A3" t="str"><f>Z1</f><v>$A</v></c>` +
	`<c t="inlineStr"><is><r><t>已</t></r><r><t>_x5A5A_</t></r><rPh><t>yi</t></rPh></is></c></row>`

// rawWorkbook returns a minimal workbook, without styles or shared strings, as report generators write them.
func rawWorkbook(t *testing.T, rows string) []byte {
	const ns = "http://schemas.openxmlformats.org/"
	const rels = `<Relationships xmlns="` + ns + `package/2006/relationships"><Relationship Id="r1" Type="` +
		ns + `officeDocument/2006/relationships/%s" Target="%s"/></Relationships>`
	return archive(t, map[string]string{
		"_rels/.rels":                fmt.Sprintf(rels, "officeDocument", "xl/workbook.xml"),
		"xl/_rels/workbook.xml.rels": fmt.Sprintf(rels, "worksheet", "/xl/Data.xml"),
		"xl/Data.xml":                "<worksheet><sheetData>" + expand(rows) + "</sheetData></worksheet>",
		"xl/workbook.xml": `<workbook xmlns="` + ns + `spreadsheetml/2006/main" xmlns:r="` + ns +
			`officeDocument/2006/relationships"><sheets><sheet name="S" sheetId="1" r:id="r1"/></sheets></workbook>`,
	})
}

func TestWorkbookCells(t *testing.T) {
	for _, c := range []struct {
		value, format any
		want          string
	}{
		{42875, 14, "2017-05-20"}, {42875, 31, "2017-05-20"}, {42875, `[$-804]yyyy"年"m"月"d"日";@`, "2017-05-20"},
		{42875.729166666664, 22, "2017-05-20 17:30:00"}, {1, 14, "1900-01-01"}, {2958465, 14, "9999-12-31"},
		{20170520, 14, "20170520"}, {0.5, "h:mm", "12:00:00"}, {0.30000000000000004, 0, "0.3"},
		{-1450.5, `[Red]#,##0.00" yd"`, "-1450.5"}, {7, "000", "007"}, {990102880808003, 11, "990102880808003"},
		{990102198808080037, 1, "9.90102198808080E+17"}, {"007", 14, "007"}, {true, 0, "TRUE"},
		{417, `"JZ"000000`, "JZ000417"}, {17, `"2024-"0000`, "2024-0017"}, {1234567, `\S\D00-000`, "SD1234-567"},
		{"417", `"JZ"@`, "JZ417"}, {5, `General"万元"`, "5万元"}, {20170520, `0000"/"00"/"00`, "2017/05/20"},
		{90.5, `0.00"㎡"`, "90.5"}, {0.125, "0.0%", "0.125"}, {0.5, "# ?/?", "0.5"}, {1.5, "[h]:mm", "36:00:00"},
		{-3, `_ "¥"* #,##0.00_ ;_ "¥"* \-#,##0.00_ ;_ "¥"* "-"??_ ;_ @_ `, "-3"}, {3, `0_);[Red]\(0\)`, "3"},
		{42875, `[$-F800]dddd\,\ mmmm\ dd\,\ yyyy`, "2017-05-20"}, {42875, `yyyy\.m\.d`, "2017-05-20"},
		{1, `[=1]"男";[=2]"女"`, "#FORMAT!"}, {0, `0;-0;"未知"`, "#FORMAT!"}, {5.5, `0.0"万"`, "#FORMAT!"},
		{42876, `"JZ"yyyymmdd`, "#FORMAT!"}, {42875.5, "h:mm", "#FORMAT!"}, {42875.5, 21, "#FORMAT!"},
		{42875.5, 46, "#FORMAT!"}, {1.5, 46, "36:00:00"},
		{148000, "#,##0,", "#FORMAT!"}, {148000, `0.0,,"元"`, "#FORMAT!"}, {148000, `#,##0,.00_ `, "#FORMAT!"},
		{148000, `#,##0;-#,##0,`, "#FORMAT!"}, {148000, "#,##0", "148000"}, {5, `[>9]0.0"亩";0.0"㎡"`, "#FORMAT!"},
		{2019.1, 2, "2019.10"}, {1998.1, "0.00_ ", "1998.10"}, {2019.102, "0.0000", "2019.1020"},
		{2019.01, 2, "2019.01"}, {2019.1, "0.0", "2019.1"}, {2019.1, 4, "2019.1"}, {2019.5, 2, "2019.5"},
		{12.5, `[$€-2]\ #,##0.00`, "12.5"},
	} {
		f, style := fill(t, excelize.NewFile(), first, "$H\n$A"), excelize.Style{}
		if code, ok := c.format.(string); ok {
			style.CustomNumFmt = &code
		}
		style.NumFmt, _ = c.format.(int)
		id, err := f.NewStyle(&style)
		check(t, err, f.SetCellValue(first, "B2", c.value), f.SetCellStyle(first, "B2", "B2", id))
		wantRows(t, fmt.Sprint(c), save(t, f), table.Options{MarkBadCells: true}, "2:$A|"+c.want)
		if c.value == 42875 {
			check(t, f.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: new(true)}))
			wantRows(t, "1904", save(t, f), table.Options{}, "2:$A|2021-05-21")
		}
	}
	wantRows(t, "minimal", rawWorkbook(t, rawRows), table.Options{}, "3:$A|已婚")
}

func TestUnitsInCellFormats(t *testing.T) {
	const mu, metres, yuan = `0.00"亩"`, `0.00"㎡"`, `"¥"#,##0.00`
	for _, c := range []struct{ title, declared, firstFormat, secondFormat, want string }{
		{"面积", "", mu, metres, "#UNIT! #UNIT!"},
		{"面积", "", `0.0"桶"`, `0.0"箱"`, "#UNIT! #UNIT!"},
		{"面积（平方米）", "", mu, metres, "#UNIT! 2.5"},
		{"面积", "m2", mu, mu, "#UNIT! #UNIT!"},
		{"面积", "", mu, mu, "2.5 2.5"},
		{"面积", "", `0.0"平方米"`, metres, "2.5 2.5"},
		{"金额", "", yuan, `[$$-409]0.00`, "#UNIT! #UNIT!"},
		{"金额", "", yuan, `0.00"元"`, "2.5 2.5"},
		{"金额（万元）", "", yuan, `0.00"元"`, "2.5 #UNIT!"},
		{"租金（元/月）", "", yuan, `0.00"元"`, "2.5 2.5"},
		{"比例（%）", "", "0%", "0.0", "#UNIT! 2.5"},
		{"比例", "", "0%", "0.0%", "2.5 2.5"},
	} {
		f := fill(t, excelize.NewFile(), first, "身份证号,"+c.title+"\n$A\n$X")
		for cell, code := range map[string]string{"B2": c.firstFormat, "B3": c.secondFormat} {
			style, err := f.NewStyle(&excelize.Style{CustomNumFmt: &code})
			check(t, err, f.SetCellValue(first, cell, 2.5), f.SetCellStyle(first, cell, cell, style))
		}
		o := table.Options{MarkBadCells: true, Units: map[string]string{c.title: c.declared}}
		wantRows(t, fmt.Sprint(c), save(t, f), o, "2:$A|"+strings.Replace(c.want, " ", " 3:$X|", 1))
	}
}

func TestFootnoteMarkInWorkbook(t *testing.T) {
	rows := strings.Replace(rawRows, "<r><t>_x5A5A_", `<r><rPr><vertAlign val="superscript"/></rPr><t>1`, 1)
	wantRows(t, "raised", rawWorkbook(t, rows), table.Options{MarkBadCells: true}, "3:$A|#FORMAT!")
}

func TestWorkbookLayout(t *testing.T) {
	f := fill(t, excelize.NewFile(), first, "登记表\n$H\n$A,a\n,b\n$X\n\n合计")
	check(t, f.MergeCell(first, "A1", "B1"), f.MergeCell(first, "A3", "A4"), f.MergeCell(first, "B4", "B6"),
		f.SetRowVisible(first, 5, false), f.SetCellFormula(first, "B7", "COUNTA(B3:B5)"),
		f.SetCellFormula(first, "C3", "1+1"))
	o := table.Options{Columns: columns}
	wantRows(t, "merged and hidden", save(t, f), o, "3:$A|a 4:$A|b 5:$X|b -2")
	check(t, f.SetCellFormula(first, "A8", "A3"))
	wantError(t, "uncomputed", save(t, f), o, "line 8, column 1: the formula")
}

func TestWorkbookSheets(t *testing.T) {
	for _, o := range []table.Options{{}, {Columns: columns}} {
		f := fill(t, fill(t, excelize.NewFile(), first, "代码,含义,说明\n1,已婚"), "数据", "$H\n$A,a")
		wantRows(t, "code list", save(t, f), o, "2:$A|a")
		for _, more := range []string{"$X,b", "$H\n$X,b"} {
			check(t, fill(t, f, "续", more).SetSheetVisible("续", false))
			wantError(t, more, save(t, f), o, "set sheet")
		}
		o.Sheet = "续"
		wantRows(t, "named", save(t, f), o, "2:$X|b")
		o.Sheet = "other"
		wantError(t, "unknown", save(t, f), o, "数据")
	}
}

func TestWorkbookErrors(t *testing.T) {
	var bomb bytes.Buffer
	w := zip.NewWriter(&bomb)
	_, err := w.CreateRaw(&zip.FileHeader{Name: "xl/worksheets/sheet1.xml", UncompressedSize64: 1 << 30})
	check(t, err, w.Close())
	good := rawWorkbook(t, rawRows)
	for name, c := range map[string]struct {
		data []byte
		want string
	}{
		"truncated":      {good[:len(good)/2], "damaged"},
		"checksum":       {bytes.Replace(good, []byte(idA), []byte(idX), 1), "damaged"},
		"malformed XML":  {rawWorkbook(t, rawRows+"<row><c><v>&$X;</v></c></row>"), "line 4: the workbook is damaged"},
		"missing string": {rawWorkbook(t, rawRows+`<row><c t="s"><v>7</v></c></row>`), "damaged"},
		"row order":      {rawWorkbook(t, rawRows+`<row r="1"/>`), "damaged"},
		"too large":      {bomb.Bytes(), "when unpacked"},
		"ODS":            {archive(t, map[string]string{"content.xml": ""}), ".ods"},
		"ZIP":            {archive(t, map[string]string{"a.csv": ""}), "ZIP archive"},
		"encrypted":      {save(t, excelize.NewFile(), excelize.Options{Password: "secret"}), "encrypted"},
	} {
		wantError(t, name, c.data, table.Options{}, c.want)
	}
}
