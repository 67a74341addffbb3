package governance

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestReadMattersOverlooksNoDefinition(t *testing.T) {
	for name, skipped := range map[string]bool{"notes.txt": true, "a.yaml.bak": true, "._a.yaml": true, "a.yaml~": true,
		"公租房.yaml": false, "b.yml": false, "B.YAML": false, "b.yaml.txt": false} {
		rules := t.TempDir()
		if err := os.Mkdir(MattersDir(rules), 0o755); err != nil {
			t.Fatal(err)
		}
		for _, file := range []string{name, "a.yaml"} {
			if err := os.WriteFile(filepath.Join(MattersDir(rules), file), nil, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		texts, err := ReadMatters(rules)
		if skipped && !slices.Equal(slices.Collect(maps.Keys(texts)), []string{"a.yaml"}) ||
			!skipped && (err == nil || !strings.Contains(err.Error(), name)) {
			t.Errorf("%s: %v, %v", name, texts, err)
		}
	}
}
