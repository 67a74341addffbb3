package command

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
)

// TestTwoSources: whoever reads catalogues sees that two departments are said to be the source of
// the same data, also when the node that gives the snapshot does not say so.
func TestTwoSources(t *testing.T) {
	t.Parallel()
	entry := func(holder, source exchange.Dept, item exchange.Item, title string, state governance.CatalogueState) governance.CatalogueEntry {
		return governance.CatalogueEntry{CatalogueItem: exchange.CatalogueItem{Holder: holder, Source: source, Item: item, Title: title, Version: 1}, State: state}
	}
	snapshot := governance.Snapshot{Format: "xinqiao-standing/1", Catalogue: &governance.CatalogueSnapshot{Items: []governance.CatalogueEntry{
		entry("gongan", "gongan", "people/marriage", "婚姻登记信息", governance.ItemInForce),
		entry("gongan", "minzheng", "people/divorce", "离婚登记信息", governance.ItemInForce),
		entry("minzheng", "minzheng", "civil/marriage-record", "婚姻登记信息", governance.ItemInForce),
		entry("minzheng", "minzheng", "civil/divorce-record", "离婚登记信息", governance.ItemInForce),
		entry("renshe", "renshe", "work/marriage", "婚姻登记信息", governance.ItemObjected)}}}
	raw, err := json.Marshal(snapshot)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "standing.json")
	writeFile(t, file, string(raw))
	code, text := exits(t, "xinqiao", "catalogue", "list", "--standing", file, "--disputed")
	if code != 0 || !strings.Contains(text, "minzheng, or gongan?") || !strings.Contains(text, "gongan, or minzheng?") || strings.Contains(text, "divorce") || strings.Contains(text, "renshe") {
		t.Errorf("exit code %d:\n%s", code, text)
	}
	if code, text = exits(t, "xinqiao", "catalogue", "show", "civil/marriage-record", "--standing", file); code != 0 || !strings.Contains(text, "gongan lists people/marriage with the source gongan") {
		t.Errorf("exit code %d:\n%s", code, text)
	}
}
