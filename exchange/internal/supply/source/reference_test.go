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

	"xinqiao/exchange/internal/supply/source"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

func districtHomes(n int) string {
	register := "号码,证号,面积,区县\n"
	for i := range n {
		register += fmt.Sprintf("%s,F%d,%d,%s\n", Numbered(i), i, 100+i, []string{"东区", "西区"}[i/92])
	}
	return register
}

func TestDifferencesAreNamedAndAccepted(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	plain := HomesHeader + OtherHomes(20, "")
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
		{WithColumn("单位", "元", "元"), WithColumn("单位", "万元", "元"), "both 元 and 万元"},
		{plain, strings.TrimSuffix(plain, "0\n"), "cut off"},
		{plain, strings.TrimSuffix(HomesHeader+OtherHomes(19, ""), "\n"), "cut off"},
		{plain, HomesHeader + strings.Repeat("\n", 65535-20) + OtherHomes(20, ""), "row limit"},
		{plain, "房产表（单位：元）\n" + strings.TrimSuffix(plain, "\n"), ""},
		{districtHomes(100), strings.ReplaceAll(districtHomes(99), "西区", "新区"), ""},
	} {
		h.OpenExport(c.before, "max_nobodys_percent: 1") // the line with the error
		h.WantTotal(IDNone, NoHome, "true")
		h.Export(c.after)
		if c.cause != "" {
			wantHold(h, c.cause)
			h.Must(h.Accept(t.Context(), Marriage, h.Reports()[0].Rows))
		}
		h.WantTotal(IDNone, NoHome, "true")
	}
}

func TestChangedMeaningWithholdsValues(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item.Rows = nil
	h.OpenExport(HomesHeader+OtherHomes(60, ""), "")
	h.Export(HomesHeader + OtherHomes(30, "00"))
	h.Want(Numbered(1), "area", Held)
}

func TestReferenceIsSealedAndNeverLowered(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	stored := filepath.Join(h.Dir, "source-rows.json")
	restart := func(register string) {
		h.Counts = source.OpenRowCounts(h.Dir, nil).WithKeys(h.Keys)
		h.OpenExport(register, "")
	}
	h.Must(os.WriteFile(stored, []byte(`{"`+Marriage+`":{"rows":100}}`), 0o600)) // as version 0.3.0 wrote it
	restart(districtHomes(100))
	shown, _ := json.Marshal(h.Reports())
	raw, err := os.ReadFile(stored)
	h.Must(err)
	if bytes.Contains(raw, []byte("区")) || !bytes.Contains(shown, []byte(`"西区":8`)) ||
		bytes.Contains(shown, []byte("F1")) {
		t.Errorf("stored %s, shown %s", raw, shown)
	}
	restart(districtHomes(96))
	h.WantTotal(IDNone, NoHome, "true")
	restart(districtHomes(92))
	wantHold(h, "西区 had 8 rows")
	restart(districtHomes(88))
	wantHold(h, "from 100 rows to 88")
	h.Must(h.Accept(t.Context(), Marriage, 88))
	restart(districtHomes(88))
	h.WantTotal(IDNone, NoHome, "true")

	h.Must(os.WriteFile(stored, bytes.Replace(raw, []byte(`"profile":"`), []byte(`"profile":"AAAA`), 1), 0o600))
	restart(districtHomes(100))
	wantHold(h, "cannot read")
}

func TestMisalignedColumnsAreHeld(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	register := func(header string, shift, raise int) string {
		for i := range 80 {
			header += fmt.Sprintf("\n%s,F%d,%d,%d", Numbered((i+shift)%80), i, 100+i+raise, 200+i)
		}
		return header
	}
	h.OpenExport(register("号码,证号,面积,公摊", 0, 0), "")
	h.Export(register("号码,证号,面积,公摊", 1, 0))
	wantHold(h, "belong to other subjects")
	h.Export(register("号码,证号,公摊,面积", 0, 0))
	wantHold(h, "are now in column 公摊")
	h.Export(register("号码,证号,面积,公摊", 0, 1))
	h.WantTotal(IDNone, NoHome, "true")
}
