package table_test

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange/internal/supply/table"
)

func wantMarks(t *testing.T, data []byte, want ...string) {
	t.Helper()
	r, err := table.Open(data, table.Options{MarkBadCells: true})
	check(t, err)
	defer r.Close()
	var got []string
	for row, err := r.Next(); err != io.EOF; row, err = r.Next() {
		check(t, err)
		got = append(got, row.Mark)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%.200q: got %q, want %q", data, got, want)
	}
}

func filled(colour string) excelize.Style {
	return excelize.Style{Fill: excelize.Fill{Type: "pattern", Pattern: 1, Color: []string{colour}}}
}

func TestColoursInWorkbook(t *testing.T) {
	font := func(f excelize.Font) excelize.Style { return excelize.Style{Font: &f} }
	for _, c := range []struct {
		style       excelize.Style
		first, last string
		want        string
	}{
		{filled("FF0000"), "A2", "D2", "red fill"}, {filled("FFC7CE"), "A2", "B2", "light red fill"},
		{filled("FFC000"), "A2", "D2", "orange fill"}, {filled("FFF2CC"), "A2", "D2", "light yellow fill"},
		{filled("92D050"), "A2", "D2", "green fill"}, {filled("DDEBF7"), "A2", "D2", "light blue fill"},
		{filled("7030A0"), "A2", "D2", "purple fill"}, {filled("D9D9D9"), "A2", "D2", "light grey fill"},
		{filled("FFFF00"), "A2", "A2", "yellow fill in 姓名"}, {filled("FFFF00"), "C2", "D2", "yellow fill in 金额 元"},
		{filled("FFFF00"), "D2", "D2", "yellow fill in 备注"}, {filled("FFFF00"), "E2", "F2", ""},
		{excelize.Style{Fill: excelize.Fill{Type: "pattern", Pattern: 13, Color: []string{"FFFFFF"}}},
			"A2", "D2", "grey fill"},
		{filled("FFFFFF"), "A2", "D2", ""}, {font(excelize.Font{Color: "333333"}), "A2", "D2", ""},
		{font(excelize.Font{Color: "C00000"}), "A2", "D2", "red text"},
		{font(excelize.Font{Color: "C00000"}), "D2", "D2", ""},
		{font(excelize.Font{ColorIndexed: 10}), "A2", "D2", "red text"},
		{font(excelize.Font{ColorTheme: new(1)}), "A2", "D2", ""},
		{font(excelize.Font{ColorTheme: new(1), ColorTint: 0.5}), "A2", "D2", "grey text"},
		{font(excelize.Font{ColorTheme: new(5)}), "A2", "D2", "orange text"},
		{font(excelize.Font{Color: "FF0000", Strike: true}), "A2", "D2", "red text + struck through"},
	} {
		f := fill(t, excelize.NewFile(), first, "姓名,身份证号,金额：元,备注\n测一,$A,5\n测二,$X,5")
		style, err := f.NewStyle(&c.style)
		check(t, err, f.SetCellStyle(first, c.first, c.last, style))
		wantMarks(t, save(t, f), c.want, "")
	}
}

func TestMarksInWorkbook(t *testing.T) {
	f := fill(t, excelize.NewFile(), first, "$H,户\n$A,a,1\n$A,a,2\n$A,a,3\n$A,★a,4,已故\n$A,a,5\n$A,a\n$A,a,6")
	style, err := f.NewStyle(new(filled("FF0000")))
	runs := []excelize.RichTextRun{{Text: "a"}, {Text: "b", Font: &excelize.Font{Color: "0000FF"}}}
	check(t, err, f.SetRowStyle(first, 2, 2, style), f.SetCellRichText(first, "B3", runs),
		f.AddComment(first, excelize.Comment{Cell: "B4", Text: "已故"}), f.SetRowVisible(first, 5, false),
		f.MergeCell(first, "C6", "C7"), f.SetCellStyle(first, "C6", "C6", style))
	wantMarks(t, save(t, f), "red fill", "blue text in 状况", "comment", "hidden + sign ★ + text beside the table",
		"red fill in 户", "red fill in 户", "")
}

func TestColoursInHTML(t *testing.T) {
	for row, want := range map[string]string{
		"<tr bgcolor=yellow><td>$A<td>a<td>b":                          "yellow fill",
		"<tr class=gone><td>$A<td>a<td>b":                              "red text",
		"<tr style='background: #ccc; color:#000'><td>$A<td>a<td>b":    "light grey fill",
		"<tr><td>$A<td><font color=#FF0000>a</font><td>b":              "red text in 状况",
		"<tr><td>$A<td style='background-color:rgb(0, 128, 0)'>a<td>b": "green fill in 状况",
		"<tr bgcolor=white><td style='border-color:red'>$A<td>a<td>b":  "",
	} {
		page := "<style>tr.gone td{color:red}</style>" + htmlHead + "<th>户" + row + "<tr><td>$X<td>a<td>b</table>"
		wantMarks(t, []byte(expand(page)), want, "")
	}
}

func TestSigns(t *testing.T) {
	for want, cells := range map[string]string{
		"sign *": "*张三|＊张三| *12", "sign #": "#张三", "sign ▲": "张三▲|▲|▲张三▲ ", "sign ×": "×张三|张三×",
		"sign ※ + sign ★": "★张三※",
		"":                "****|138****1234|****1234|*三|张*|张＊|张××|#N/A|####|#DIV/0!|3#|3×4|*|99010219900101001×",
	} {
		for cell := range strings.SplitSeq(cells, "|") {
			wantMarks(t, []byte(expand("$H\n$A,"+cell)), want)
		}
	}
	wantMarks(t, []byte(expand("$H,\n$A,a,\n$X,b,已故")), "", "text beside the table")
}

func TestDescribeMark(t *testing.T) {
	got := table.DescribeMark("light red fill in 姓名 + blue text + hidden + sign *").Error()
	if want := "light red fill in column 姓名, blue text, hidden row, the sign *"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNotes(t *testing.T) {
	wantNotes := func(text string, wantRows int, want ...string) {
		t.Helper()
		got, rows := readLayout(t, []byte(expand(text)), table.Options{})
		if rows != wantRows || !slices.Equal(got.Notes, want) {
			t.Errorf("%q: %d rows, notes %q; want %d, %q", text, rows, got.Notes, wantRows, want)
		}
	}
	for _, note := range []string{"标红人员已去世，自次月起停发", "带*号的为已退出人员", "黄色底纹为暂停", "红色为死亡", "▲表示迁出",
		"注：含补发"} {
		for _, text := range []string{"%s\n$H\n$A,a\n$X,b", "$H\n%s\n$A,a\n$X,b", "$H\n$A,a\n$X,b\n%s,"} {
			wantNotes(fmt.Sprintf(text, note), 2, note)
		}
	}
	const sentence = "以上人员，自次月起停止发放补贴"
	wantNotes("名册\n$H\n$A,a\n名册\n$H\n$X,b\n"+sentence+"\n\n制表人：,甲", 2, "名册", sentence, "制表人： 甲")
	wantNotes("$H\n$A,a\n"+sentence+"\n本年度减员\n$X,b\n王标红,\n黄标,红色\n红色,1", 7)
	wantNotes("企业名称\n测试县第一建筑工程有限公司", 1)

	long := "$H\n$A,a\n"
	for i := range 80 {
		long += fmt.Sprintf("小计,%d\n", i)
	}
	got, _ := readLayout(t, []byte(expand(long+"注："+strings.Repeat("长", 400))), table.Options{})
	if len(got.Notes) != 50 || got.Notes[49] != "注："+strings.Repeat("长", 298) {
		t.Errorf("got %q", got.Notes)
	}
}
