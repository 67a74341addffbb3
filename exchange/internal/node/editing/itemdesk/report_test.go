package itemdesk

import (
	"strings"
	"testing"

	"xinqiao/exchange/internal/supply/source/quality"
)

func TestOfficersSeeAnOpenCheckWithoutItsDetail(t *testing.T) {
	t.Parallel()
	shown := describe(quality.Report{Source: "register", Checks: []quality.Check{
		{Name: "masking", Result: quality.CheckFine},
		{Name: "lag", Result: quality.CheckUnknown, Withholds: quality.WithholdsAll, Detail: "canary", Grant: "canary"},
	}}, false)
	if shown.State != "findings" || len(shown.Notes) != 1 {
		t.Fatalf("%+v", shown)
	}
	note := shown.Notes[0]
	if !strings.Contains(note.EN, "replica lag") || !strings.Contains(note.ZH, "“复制延迟”检查需要处理。解决之前") ||
		strings.Contains(note.EN+note.ZH, "canary") {
		t.Errorf("%+v", note)
	}
}
