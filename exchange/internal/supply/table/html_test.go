package table_test

import (
	"io"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"xinqiao/exchange/internal/supply/table"
)

const (
	htmlHead  = "<table><tr><th>身份证号<th>状况"
	htmlTable = htmlHead + "<tr><td>$A<td>已婚</table>"
)

var htmlCases = map[string]struct{ file, want string }{
	"fragment":      {"\ufeff" + htmlTable, "2:$A|已婚"},
	"GBK":           {gb("<meta charset=gb2312>" + strings.ToUpper(htmlTable)), "2:$A|已婚"},
	"wrong charset": {"<meta charset=gb2312>" + htmlTable, "2:$A|已婚"},
	"UTF-16":        {encode(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), htmlTable), "2:$A|已婚"},
	"page": {"<html><title/><script>'<td>$X'</script><!--<td>--><body><h1>表</h1>" + htmlTable + "某局</body>",
		"3:$A|已婚 -2"},
	"title first": {"登记表<br>" + htmlTable, "3:$A|已婚 -1"},
	"layout":      {"<table><tr><td rowspan=9>表<td>" + htmlTable + "<tr><td>某局</table>", "3:$A|已婚 -2"},
	"two tables":  {htmlTable + htmlTable + "<table><td>$X<td>b</table>", "2:$A|已婚 4:$A|已婚 5:$X|b -1"},
	"outside":     {htmlTable + "$X", "2:$A|已婚 3!$X|"},
	"nested":      {htmlHead + "<tr><td>$A<td><table><td>a</table><tr><td>$X<td>b</table>", "2!$A| 4:$X|b -1"},
	"ragged":      {htmlHead + "<tr><td>$A<tr><td>$X<td>a<td>b</table>", "2!$A| 3!$X|a|b"},
	"spans": {htmlHead + "<tr><td rowspan=2>$A<td>a<tr><td rowspan=2>b<tr><td>$X<tr><td colspan=2>$X</table>",
		"2:$A|a 3:$A|b 4:$X|b 5:$X|"},
	"struck rows": {"<style>tr.void td{text-decoration:line-through} .x{text-line-through:none}</style>" + htmlHead +
		"<tr class='a void'><td>$A<td>a<tr><td><p><del>$A<td>b<tr class=x><td>$X<td>c</table>", "2~$A|a 3~$A|b 4:$X|c"},
}

func TestHTML(t *testing.T) {
	for name, c := range htmlCases {
		for _, names := range [][]string{nil, columns} {
			wantRows(t, name, []byte(expand(c.file)), table.Options{Columns: names, MarkBadCells: true}, c.want)
		}
	}
	for cell, want := range map[string]string{
		">\n a &amp;\n <b>&#24050;</b>婚<br>c": "a & 已婚\nc", ">&nbsp;": "", `>="007"`: "007", ">1 < 2": "1 < 2",
		`x:str="'007">7`: "007", "x:num>5": "5", "x:num=7>007": "007", "x:num=1450.55>1,451": "1450.55",
		"x:num=42875>20170520": "20170520", "x:num=0.125>13%": "0.125", "x:num=$A>9.9E+17": "9.90102198808080E+17",
		"><s>52</s>48": "#STRUCK!", "style='text-decoration: line-through'>a": "#STRUCK!", "><s></s>a": "a",
		">a<b</td>": "#FORMAT!", "><input value=a>": "#FORMAT!", "x:fmla='=A1'>": "#UNCOMPUTED!",
		"><p><s>a</s></p>":                           "#STRUCK!",
		"><span style='display: none'>0048</span>48": "48", ">48<i hidden><b>1</b></i>": "48",
		"><style>.k{visibility:hidden}</style><a class=k>1</a>48": "48", "><span hidden>48</span>": "#FORMAT!",
		"><span class=undefined>0048</span>48": "#FORMAT!", "><span style='opacity:0'>1</span>48": "48",
		"><span class=undefined>48</span>.5": "48.5", "><b>4</b><span style='color:red'>8</span>": "48",
		"><span style='color:#fff'>0048</span>48": "#FORMAT!", "style='display:none'>48": "48",
		">48<sup>1</sup>": "#FORMAT!", ">48<span style='vertical-align:super'>1</span>": "#FORMAT!",
		">48<sub>1</sub>": "#FORMAT!", ">48<a href=#n>1</a>": "#FORMAT!", ">张三<sup>1</sup>": "#FORMAT!",
		">48m<sup>2</sup>": "48m2", ">B<sub>12</sub>": "B12", ">$X<sup>1</sup>": "$X",
		">990102199<span style='display:none'>00101001X</span>":                      "$X",
		"><meta content='Microsoft Excel 15'>东区<span style='display:none'>1号</span>": "东区1号",
	} {
		file := expand(htmlHead + "<tr><td>$A<td " + cell + "</table>")
		wantRows(t, cell, []byte(file), table.Options{MarkBadCells: true}, "2:$A|"+want)
	}
}

func TestHTMLErrors(t *testing.T) {
	for want, file := range map[string]string{
		"Excel 2003 XML":  `<?xml version="1.0"?><Workbook><Table></Table></Workbook>`,
		"MHTML":           "MIME-Version: 1.0\n" + htmlTable,
		"without a table": "<html><frameset></frameset></html>",
		"big5":            gb("<meta charset=big5>" + htmlTable),
		"2 MiB":           htmlHead + strings.Repeat("a", 3<<20),
		"16384":           htmlHead + "<td colspan=99999999></table>",
	} {
		wantError(t, want, []byte(expand(file)), table.Options{}, want)
	}
	page := expand("<body>" + htmlTable + htmlTable + "</body>")
	for end := range page {
		wantError(t, page[:end], []byte(page[:end]), table.Options{Columns: columns}, "")
	}
}

func TestHTMLStreamsOneLongLine(t *testing.T) {
	const pairs = 170
	pair := "<tr><td>$A<td rowspan=2>5<tr><td>$X<!--" + strings.Repeat("a", 100<<10) + "-->"
	file := strings.NewReader("<p>单位：元</p>" + htmlHead + strings.Repeat(expand(pair), pairs) + "</table>第1页/共5页")
	r, err := table.Stream(file, file.Size(), table.Options{})
	check(t, err)
	for range 2 * pairs {
		if row, err := r.Next(); err != nil || !slices.Equal(row.Merged, []int{1}) {
			t.Fatal(row, err)
		}
	}
	if _, err := r.Next(); err != io.EOF || r.Layout().StatedPages != 5 || len(r.Layout().Units) != 1 {
		t.Fatal(r.Layout(), err)
	}
}
