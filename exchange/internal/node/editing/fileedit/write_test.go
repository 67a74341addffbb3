package fileedit

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestOneOfSeveralWritersWins(t *testing.T) {
	path, results := filepath.Join(t.TempDir(), "node.yaml"), make(chan error, 8)
	if err := os.WriteFile(path, []byte("old"), 0o600); err != nil {
		t.Fatal(err)
	}
	for range cap(results) {
		go func() { results <- WriteAll([]File{{Path: path, Old: []byte("old"), Content: []byte("new")}}, path) }()
	}
	refused := 0
	for range cap(results) {
		if errors.Is(<-results, ErrChanged) {
			refused++
		}
	}
	if now, _ := os.ReadFile(path); refused != cap(results)-1 || string(now) != "new" {
		t.Errorf("%d writers were refused, and the file has %q", refused, now)
	}
}
