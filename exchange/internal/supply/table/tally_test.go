package table_test

import (
	"fmt"
	"strings"
	"testing"

	"xinqiao/exchange/internal/supply/table"
)

// numberedRows returns the rows from first to last. Each has an area of 10.5 and three members.
func numberedRows(first, last int) (rows string) {
	var b strings.Builder
	for i := first; i <= last; i++ {
		fmt.Fprintf(&b, "%d,$A,10.5,3\n", i)
	}
	return b.String()
}

// signs returns what the sheets of one table show of being a part, with "!" before what is certain.
func signs(t *testing.T, sheets ...string) string {
	var tally table.Tally
	for _, text := range sheets {
		readLayout(t, []byte(expand(text)), table.Options{Tally: &tally})
	}
	c := tally.Completeness()
	if missing := c.Missing(); missing != nil {
		return "!" + missing.Error()
	}
	return strings.Trim(fmt.Sprint(c.Doubts()), "[]")
}

func TestCompleteness(t *testing.T) {
	const header = "序号,身份证号,面积,间数\n"
	twenty := header + numberedRows(1, 20)
	more := numberedRows(21, 30)
	for want, texts := range map[string][]string{
		"": {twenty, twenty + "合计,20人,210.0,60", twenty + "合计,20,210,", twenty + "合计,,211,", twenty + "合计,210",
			twenty + "共60人", twenty + "共20户75人", twenty + "合计,,,60人", "名册（共20人）\n" + twenty, twenty + "共计210平方米",
			twenty + "小计,20人,210,60\n" + more + "小计,10人,105,30\n合计,30人,315,90",
			twenty + "本页合计,,210,\n" + more + "累计,,315,", twenty + "东区小计,,210,\n" + more + "合计,,315,",
			header + "合计,,315,\n小计,,105,\n" + numberedRows(1, 10) + "小计,,210,\n" + numberedRows(11, 30),
			twenty + ",$X,1,1\n22,$X,1,1",
			twenty + numberedRows(1, 5), header + more + numberedRows(1, 20), twenty + "20,$X,1,1\n22,$X,1,1",
			twenty + "21,$X,#N/A,3\n合计,,220.5,", twenty + "合计,20,电话：,5551234", twenty + "共1页",
			"户号,身份证号,面积,间数\n" + numberedRows(201, 230), header + numberedRows(1, 1000) + "共1000条",
			"共2人\n序号,身份证号,序号,身份证号\n1,$A,2,$X", twenty + "第1页\n" + more + "第2页"},
		"!the file states 120 rows, but has 20": {twenty + "共120人", "名册（共120人）\n" + twenty, twenty + "合计,120人,,",
			twenty + "以上共计120名,,,", twenty + "总人数：120", "名册（120人）\n" + twenty, twenty + "共120条",
			twenty + "合计,,120人,"},
		"!the file has 1 of its 5 pages": {twenty + "第1页/共5页"},
		"a title or totals row counts 120, but the file has 20 rows": {twenty + "合计,120,,", twenty + "共120套",
			twenty + "注：全县共120人", strings.Replace(twenty, "间数", "家庭人口", 1) + "共120人", twenty + "总人数,120"},
		"the total of column 面积 on line 22 exceeds the sum of its rows": {twenty + "合计,,220.5,",
			twenty + "合计,20人,\"1,210.00\",60", twenty + "东区合计,,400㎡,", twenty + "小计,,250,\n" + more},
		"the serial numbers start at 201": {header + numberedRows(201, 203),
			"排列,身份证号,面积,间数\n" + numberedRows(201, 230)},
		"the serial numbers have gaps (5 missing)":                 {twenty + numberedRows(26, 30)},
		"the file has exactly 1000 rows, a usual limit of exports": {header + numberedRows(1, 1000)},
		"the file mentions 3 pages, but has page numbers for 2":    {twenty + "第1页\n" + more + "第3页"},
	} {
		for _, text := range texts {
			if got := signs(t, text); got != want {
				t.Errorf("%.30q … %q: got %q, want %q", text, text[max(0, len(text)-60):], got, want)
			}
		}
	}
	if got := signs(t, "共30人\n"+twenty+"合计,,210,", header+more+"合计,,105,\n总计,,315,"); got != "" {
		t.Errorf("two whole sheets: %s", got)
	}
	if got := signs(t, "共25人\n"+twenty, header+more); !strings.Contains(got, "counts 25") {
		t.Errorf("a sheet with fewer people than it states: %q", got)
	}
}
