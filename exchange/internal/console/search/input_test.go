package search

import (
	"testing"
)

func TestTextCell(t *testing.T) {
	for text, want := range map[string]string{
		"": "", "民政局": "民政局", "ZJ-2026-0417": "ZJ-2026-0417", "marriage-01": "marriage-01",
		"=1+1": "'=1+1", "+86": "'+86", "-1": "'-1", "@SUM(A1)": "'@SUM(A1)", "＝1": "'＝1",
		"\t=1": "'\t=1", " =1": "' =1", "\u200b=1": "'\u200b=1",
		"000123": "000123\t", "202612260000123456": "202612260000123456\t", "2026-12": "2026-12\t", "1E5": "1E5\t",
		"TRUE": "TRUE\t", "Mar-01": "Mar-01\t", "(1)": "(1)\t",
	} {
		if got := textCell(text); got != want {
			t.Errorf("textCell(%q) = %q, want %q", text, got, want)
		}
	}
}
