package source_test

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/source"
)

func (h *homes) compareExport(content string) (source.Difference, error) {
	path := filepath.Join(h.t.TempDir(), "next.csv")
	h.must(os.WriteFile(path, []byte(content), 0o600))
	return h.CompareExport(h.t.Context(), marriage, path, gm.Emmansun().Sum([]byte(content)))
}

func TestCompareExport(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	const rest = "9,A9,50,现势\n" // has no valid identifier
	before := withColumn("状态", "已注销", "现势")
	h.openExport(before+rest, currentRows)
	current := source.StatusCount{Column: "状态", Value: "现势", Before: 10, After: 10}
	rare := source.StatusCount{Column: "状态", Rare: true, Before: 1, After: 1}
	for name, c := range map[string]struct {
		content string
		want    source.Difference
	}{
		"the same rows": {before, source.Difference{Unchanged: 11, Statuses: []source.StatusCount{current, rare}}},
		"another order and spelling": {
			"号码,证号,面积,状态\n" + otherHomes(10, ",现势") + idA + ",A1,50.0,已注销\n",
			source.Difference{Unchanged: 11, Statuses: []source.StatusCount{current, rare}}},
		"a row that is not in force in either file": {withColumn("状态", "查封", "现势"),
			source.Difference{Changed: 1, Unchanged: 10, Statuses: []source.StatusCount{current, rare}}},
		"only statuses": {withColumn("状态", "现势", "已注销"),
			source.Difference{Changed: 11, Statuses: []source.StatusCount{
				{Column: "状态", Value: "已注销", Before: -1, After: 10},
				{Column: "状态", Value: "现势", Before: 10, After: -1}, rare}}},
		"a second row, and another subject": {
			"号码,证号,面积,状态\n" + otherHomes(10, ",现势") + numbered(1) + ",B,7,现势\n" + idNone + ",C,7,\n",
			source.Difference{Added: 1, Removed: 1, Changed: 1, Unchanged: 9, Statuses: []source.StatusCount{
				{Column: "状态", Value: "现势", Before: 10, After: 11}, {Column: "状态", After: 1},
				{Column: "状态", Rare: true, Before: 1}}}},
	} {
		if got, err := h.compareExport(c.content); err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, %v\nwant %+v", name, got, err, c.want)
		}
	}
	if got, err := h.compareExport(homesHeader + otherHomes(10, "")); err == nil {
		t.Errorf("a file without the status column gives %+v", got)
	}
	h.must(os.WriteFile(filepath.Join(h.dir, "r.csv"), []byte(withColumn("状态", "现势", "现势")), 0o600))
	if got, err := h.compareExport(before); err == nil {
		t.Errorf("an export that was overwritten since its load gives %+v", got)
	}
}
