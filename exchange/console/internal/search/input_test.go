package search

import (
	"slices"
	"testing"

	"xinqiao/exchange/internal/core/audit"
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

func TestCompare(t *testing.T) {
	activity := func(accesses, subjects, cases, days int) audit.Activity {
		return audit.Activity{Counts: audit.Counts{Allowed: accesses}, Subjects: subjects, Cases: cases, Days: days}
	}
	colleagues := []audit.Activity{activity(50, 20, 20, 5), activity(70, 30, 20, 5), activity(900, 400, 400, 5)}
	got := compare(activity(40, 40, 1, 1), activity(400, 200, 100, 40), colleagues)
	want := []measure{{"per_day", "40.0", "10.0", "14.0", true}, {"subjects_per_day", "40.0", "5.0", "6.0", true},
		{"subjects_per_case", "40.0", "2.0", "1.0", true}, {"no_record", "0%", "0%", "0%", false},
		{"denied", "0%", "0%", "0%", false}, {"no_case", "0%", "0%", "0%", false}}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if alone := compare(activity(40, 40, 1, 1), audit.Activity{},
		nil)[0]; alone != (measure{Key: "per_day", Recent: "40.0"}) {
		t.Errorf("without comparisons: %v", alone)
	}
}
