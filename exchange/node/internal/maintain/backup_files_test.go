package maintain

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/source"
)

func TestMissingExports(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"kept.csv", "kept.csv.sm3", "unhashed.csv"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := missingExports(host.Config{Sources: map[string]source.Config{
		"database": {Database: &source.Database{}},
		"exports": {Tables: &source.Tables{Dir: dir, Items: map[exchange.Item]source.Table{
			"a/kept": {File: "kept.csv"}, "a/unhashed": {File: "unhashed.csv"},
			"a/sheet-1": {File: "lost.xlsx"}, "a/sheet-2": {File: "lost.xlsx"},
		}}},
	}})
	want := []string{dir + "/lost.xlsx", dir + "/lost.xlsx.sm3", dir + "/unhashed.csv.sm3"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
