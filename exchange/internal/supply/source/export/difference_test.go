package export_test

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/supply/source/export"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

func compareExport(h *Homes, content string) (export.Difference, error) {
	path := filepath.Join(h.T.TempDir(), "next.csv")
	h.Must(os.WriteFile(path, []byte(content), 0o600))
	return h.CompareExport(h.T.Context(), Marriage, path, gm.Emmansun().Sum([]byte(content)))
}

func TestCompareExport(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	const rest = "9,A9,50,现势\n" // has no valid identifier
	before := WithColumn("状态", "已注销", "现势")
	h.OpenExport(before+rest, CurrentRows)
	current := export.StatusCount{Column: "状态", Value: "现势", Before: 10, After: 10}
	rare := export.StatusCount{Column: "状态", Rare: true, Before: 1, After: 1}
	for name, c := range map[string]struct {
		content string
		want    export.Difference
	}{
		"the same rows": {before, export.Difference{Unchanged: 11, Statuses: []export.StatusCount{current, rare}}},
		"another order and spelling": {
			"号码,证号,面积,状态\n" + OtherHomes(10, ",现势") + IDA + ",A1,50.0,已注销\n",
			export.Difference{Unchanged: 11, Statuses: []export.StatusCount{current, rare}}},
		"a row that is not in force in either file": {WithColumn("状态", "查封", "现势"),
			export.Difference{Changed: 1, Unchanged: 10, Statuses: []export.StatusCount{current, rare}}},
		"only statuses": {WithColumn("状态", "现势", "已注销"),
			export.Difference{Changed: 11, Statuses: []export.StatusCount{
				{Column: "状态", Value: "已注销", Before: -1, After: 10},
				{Column: "状态", Value: "现势", Before: 10, After: -1}, rare}}},
		"a second row, and another subject": {
			"号码,证号,面积,状态\n" + OtherHomes(10, ",现势") + Numbered(1) + ",B,7,现势\n" + IDNone + ",C,7,\n",
			export.Difference{Added: 1, Removed: 1, Changed: 1, Unchanged: 9, Statuses: []export.StatusCount{
				{Column: "状态", Value: "现势", Before: 10, After: 11}, {Column: "状态", After: 1},
				{Column: "状态", Rare: true, Before: 1}}}},
	} {
		if got, err := compareExport(h, c.content); err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, %v\nwant %+v", name, got, err, c.want)
		}
	}
	if got, err := compareExport(h, HomesHeader+OtherHomes(10, "")); err == nil {
		t.Errorf("a file without the status column gives %+v", got)
	}
	h.Must(os.WriteFile(filepath.Join(h.Dir, "r.csv"), []byte(WithColumn("状态", "现势", "现势")), 0o600))
	if got, err := compareExport(h, before); err == nil {
		t.Errorf("an export that was overwritten since its load gives %+v", got)
	}
}
