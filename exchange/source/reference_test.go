package source_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange/source"
)

func districtHomes(n int) string {
	register := "号码,证号,面积,区县\n"
	for i := range n {
		register += fmt.Sprintf("%s,F%d,%d,%s\n", numbered(i), i, 100+i, []string{"东区", "西区"}[i/92])
	}
	return register
}

func TestDifferencesAreNamedAndAccepted(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	plain := homesHeader + otherHomes(20, "")
	for _, c := range []struct{ before, after, cause string }{
		{districtHomes(100), districtHomes(92), "西区 had 8 rows, and now has none"},
		{districtHomes(96), districtHomes(92), "a group of 4 rows is gone"},
		{plain + "(20 行受影响)\n", plain + "记录总数：900\n", "states 900 rows"},
		{plain + "合计：20户\n", plain + "合计：300户\n", "only a part"},
		{districtHomes(150), districtHomes(148) + "ORA-01555: snapshot too old\n", "only a part"},
		{districtHomes(92), regexp.MustCompile(`,15\d,`).ReplaceAllString(districtHomes(92), ",,"), "now has 10"},
		{plain + "第1页/共1页\n", plain + "第1页/共5页\n", "1 of its 5 pages"},
		{"单位：元\n" + plain, "单位：万元\n" + plain, "was 元, and now is 万元"},
		{plain, "单位：万元\n" + strings.ReplaceAll(plain, ",80", ",0.008"), "10000 times smaller"},
		{withColumn("单位", "元", "元"), withColumn("单位", "万元", "元"), "both 元 and 万元"},
		{plain, strings.TrimSuffix(plain, "0\n"), "cut off"},
		{plain, strings.TrimSuffix(homesHeader+otherHomes(19, ""), "\n"), "cut off"},
		{plain, homesHeader + strings.Repeat("\n", 65535-20) + otherHomes(20, ""), "row limit"},
		{plain, "房产表（单位：元）\n" + strings.TrimSuffix(plain, "\n"), ""},
		{districtHomes(100), strings.ReplaceAll(districtHomes(99), "西区", "新区"), ""},
	} {
		h.openExport(c.before, "max_nobodys_percent: 1") // the line with the error
		h.wantTotal(idNone, noHome, "true")
		h.export(c.after)
		if c.cause != "" {
			h.wantHold(c.cause)
			h.must(h.Accept(t.Context(), marriage, h.Reports()[0].Rows))
		}
		h.wantTotal(idNone, noHome, "true")
	}
}

func TestChangedMeaningWithholdsValues(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Rows = nil
	h.openExport(homesHeader+otherHomes(60, ""), "")
	h.export(homesHeader + otherHomes(30, "00"))
	h.want(numbered(1), "area", held)
}

func TestReferenceIsSealedAndNeverLowered(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	stored := filepath.Join(h.dir, "source-rows.json")
	restart := func(register string) {
		h.counts = source.OpenRowCounts(h.dir, nil).WithKeys(h.keys)
		h.openExport(register, "")
	}
	h.must(os.WriteFile(stored, []byte(`{"`+marriage+`":{"rows":100}}`), 0o600)) // as version 0.3.0 wrote it
	restart(districtHomes(100))
	shown, _ := json.Marshal(h.Reports())
	raw, err := os.ReadFile(stored)
	h.must(err)
	if bytes.Contains(raw, []byte("区")) || !bytes.Contains(shown, []byte(`"西区":8`)) ||
		bytes.Contains(shown, []byte("F1")) {
		t.Errorf("stored %s, shown %s", raw, shown)
	}
	restart(districtHomes(96))
	h.wantTotal(idNone, noHome, "true")
	restart(districtHomes(92))
	h.wantHold("西区 had 8 rows")
	restart(districtHomes(88))
	h.wantHold("from 100 rows to 88")
	h.must(h.Accept(t.Context(), marriage, 88))
	restart(districtHomes(88))
	h.wantTotal(idNone, noHome, "true")

	h.must(os.WriteFile(stored, bytes.Replace(raw, []byte(`"profile":"`), []byte(`"profile":"AAAA`), 1), 0o600))
	restart(districtHomes(100))
	h.wantHold("cannot read")
}

func TestMisalignedColumnsAreHeld(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	register := func(header string, shift, raise int) string {
		for i := range 80 {
			header += fmt.Sprintf("\n%s,F%d,%d,%d", numbered((i+shift)%80), i, 100+i+raise, 200+i)
		}
		return header
	}
	h.openExport(register("号码,证号,面积,公摊", 0, 0), "")
	h.export(register("号码,证号,面积,公摊", 1, 0))
	h.wantHold("belong to other subjects")
	h.export(register("号码,证号,公摊,面积", 0, 0))
	h.wantHold("are now in column 公摊")
	h.export(register("号码,证号,面积,公摊", 0, 1))
	h.wantTotal(idNone, noHome, "true")
}
